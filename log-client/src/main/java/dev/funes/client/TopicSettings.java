package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a topic. A null component selects the default in {@link Admin#createTopic}, and
 * leaves the setting unchanged in {@link Admin#alterTopic}. Settings returned by the cluster have
 * no null components. The cluster validates the ranges.
 *
 * @param retentionMillis how long records are kept after they are appended, or -1 for no limit; the
 *     default is 7 days
 * @param retentionBytes how many bytes are kept per partition, or -1 for no limit, which is the
 *     default
 * @param segmentBytes the size at which a new segment is started, from 1 MiB to 1 GiB; the default
 *     is 256 MiB, or 64 MiB while the topic is compacted
 * @param segmentMillis the age at which a new segment is started, at least 1,000; the default is 7
 *     days
 */
public record TopicSettings(
    @Nullable Long retentionMillis,
    @Nullable Long retentionBytes,
    @Nullable Long segmentBytes,
    @Nullable Long segmentMillis) {
  /** Settings in which every component is null. */
  public static final TopicSettings DEFAULTS = new TopicSettings(null, null, null, null);

  /** Returns a copy with the given retention time, or no time limit for -1. */
  public TopicSettings withRetentionMillis(long millis) {
    return new TopicSettings(millis, retentionBytes, segmentBytes, segmentMillis);
  }

  /** Returns a copy with the given retention size per partition, or no size limit for -1. */
  public TopicSettings withRetentionBytes(long bytes) {
    return new TopicSettings(retentionMillis, bytes, segmentBytes, segmentMillis);
  }

  /** Returns a copy with the given segment size. */
  public TopicSettings withSegmentBytes(long bytes) {
    return new TopicSettings(retentionMillis, retentionBytes, bytes, segmentMillis);
  }

  /** Returns a copy with the given maximum segment age. */
  public TopicSettings withSegmentMillis(long millis) {
    return new TopicSettings(retentionMillis, retentionBytes, segmentBytes, millis);
  }
}
