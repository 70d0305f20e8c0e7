package dev.funes.log;

/**
 * The segment and retention settings of a partition.
 *
 * @param segmentBytes the size at which a segment is rolled, {@value #SEGMENT_BYTES_MIN} to {@value
 *     #SEGMENT_BYTES_MAX}
 * @param segmentMillis the age at which a segment is rolled even if it is not full, at least
 *     {@value #SEGMENT_MILLIS_MIN}
 * @param retentionMillis the age after which a segment is deleted; {@value #UNLIMITED} for no limit
 * @param retentionBytes the partition size above which the oldest records are deleted; {@value
 *     #UNLIMITED} for no limit
 */
public record LogSettings(
    int segmentBytes, long segmentMillis, long retentionMillis, long retentionBytes) {

  public static final int SEGMENT_BYTES_MIN = 1 << 20;
  public static final int SEGMENT_BYTES_MAX = 1 << 30;
  public static final int SEGMENT_BYTES_DEFAULT = 256 << 20;
  public static final long SEGMENT_MILLIS_MIN = 1_000;
  public static final long SEGMENT_MILLIS_DEFAULT = 7L * 24 * 60 * 60 * 1_000;
  public static final long UNLIMITED = -1;

  private static final int SEGMENTS_PER_RETENTION_TIME = 10;
  private static final int SEGMENTS_PER_RETENTION_SIZE = 4;

  /** Segments of 256 MiB or seven days, and unlimited retention. */
  public static final LogSettings DEFAULTS =
      new LogSettings(SEGMENT_BYTES_DEFAULT, SEGMENT_MILLIS_DEFAULT, UNLIMITED, UNLIMITED);

  public LogSettings {
    if (segmentBytes < SEGMENT_BYTES_MIN || segmentBytes > SEGMENT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "segment-bytes must be "
              + SEGMENT_BYTES_MIN
              + " to "
              + SEGMENT_BYTES_MAX
              + ", was "
              + segmentBytes);
    }
    if (segmentMillis < SEGMENT_MILLIS_MIN) {
      throw new IllegalArgumentException(
          "segment-millis must be at least " + SEGMENT_MILLIS_MIN + ", was " + segmentMillis);
    }
    requireLimit("retention-millis", retentionMillis);
    requireLimit("retention-bytes", retentionBytes);
  }

  /**
   * These settings with segments small enough for retention to be precise: at most a tenth of the
   * retention time and a quarter of the retention size, but not below the minimums.
   *
   * <p>The leader replicates the result. Apply must not call this, or it would replay existing Raft
   * entries into different segments.
   */
  public LogSettings cappedByRetention() {
    return new LogSettings(
        (int) cap(segmentBytes, retentionBytes, SEGMENTS_PER_RETENTION_SIZE, SEGMENT_BYTES_MIN),
        cap(segmentMillis, retentionMillis, SEGMENTS_PER_RETENTION_TIME, SEGMENT_MILLIS_MIN),
        retentionMillis,
        retentionBytes);
  }

  private static long cap(long segment, long retention, int segments, long min) {
    return retention == UNLIMITED ? segment : Math.clamp(retention / segments, min, segment);
  }

  private static void requireLimit(String name, long limit) {
    if (limit < UNLIMITED) {
      throw new IllegalArgumentException(
          name + " must be 0 or more, or -1 for no limit, was " + limit);
    }
  }
}
