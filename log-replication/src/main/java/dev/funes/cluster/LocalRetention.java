package dev.funes.cluster;

import dev.funes.log.LogSettings;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How much of each partition stays on the nodes' disks once it is in the object store.
 *
 * @param millis how long a segment stays after its last append, or {@link LogSettings#UNLIMITED}
 * @param bytes how many bytes stay, or {@link LogSettings#UNLIMITED}
 */
public record LocalRetention(long millis, long bytes) {
  /** The setting of a topic that uploads nothing. */
  public static final LocalRetention OFF =
      new LocalRetention(LogSettings.UNLIMITED, LogSettings.UNLIMITED);

  /** Each segment becomes an object, so a short local retention must not make them tiny. */
  private static final long SEGMENT_MILLIS_MIN = 60_000;

  private static final int SEGMENTS_PER_SIZE = 4;

  /** Kafka's -2, which keeps a segment as long as retention does, also means no limit. */
  public static LocalRetention of(Map<String, String> configs) {
    String millis = configs.get(TopicConfig.LOCAL_RETENTION_MS.key());
    String bytes = configs.get(TopicConfig.LOCAL_RETENTION_BYTES.key());
    return millis == null && bytes == null ? OFF : new LocalRetention(limit(millis), limit(bytes));
  }

  public boolean isOn() {
    return millis >= 0 || bytes >= 0;
  }

  /** The settings with segments that are closed soon enough for these limits. */
  LogSettings cap(LogSettings settings) {
    return new LogSettings(
        bytes < 0
            ? settings.segmentBytes()
            : Math.clamp(
                bytes / SEGMENTS_PER_SIZE, LogSettings.SEGMENT_BYTES_MIN, settings.segmentBytes()),
        millis < 0
            ? settings.segmentMillis()
            : Math.min(settings.segmentMillis(), Math.max(millis, SEGMENT_MILLIS_MIN)),
        settings.retentionMillis(),
        settings.retentionBytes());
  }

  private static long limit(@Nullable String value) {
    return value == null
        ? LogSettings.UNLIMITED
        : Math.max(LogSettings.UNLIMITED, Long.parseLong(value));
  }
}
