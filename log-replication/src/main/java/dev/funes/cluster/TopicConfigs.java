package dev.funes.cluster;

import static dev.funes.cluster.TopicConfig.RETENTION_BYTES;
import static dev.funes.cluster.TopicConfig.RETENTION_MS;
import static dev.funes.cluster.TopicConfig.SEGMENT_BYTES;
import static dev.funes.cluster.TopicConfig.SEGMENT_MS;
import static java.util.Objects.requireNonNull;

import dev.funes.log.LogSettings;
import java.util.HashMap;
import java.util.Map;

/** Converts between {@link LogSettings} and the four topic configs that name its fields. */
public final class TopicConfigs {
  /** The settings of a topic that sets none. */
  public static final LogSettings DEFAULT_SETTINGS =
      new LogSettings(
          (int) defaultOf(SEGMENT_BYTES),
          defaultOf(SEGMENT_MS),
          defaultOf(RETENTION_MS),
          defaultOf(RETENTION_BYTES));

  /** Smaller than for other topics, because checkpoints wait while a segment is rewritten. */
  static final int COMPACTED_SEGMENT_BYTES_DEFAULT = 64 << 20;

  private TopicConfigs() {}

  public static Map<String, String> of(LogSettings settings) {
    return Map.of(
        SEGMENT_BYTES.key(), Integer.toString(settings.segmentBytes()),
        SEGMENT_MS.key(), Long.toString(settings.segmentMillis()),
        RETENTION_MS.key(), Long.toString(settings.retentionMillis()),
        RETENTION_BYTES.key(), Long.toString(settings.retentionBytes()));
  }

  /**
   * Returns the settings with those fields replaced that the configs name. A segment size or age
   * beyond the bounds of {@link LogSettings} counts as that bound.
   *
   * @throws IllegalArgumentException if one of their values is invalid
   */
  public static LogSettings override(LogSettings settings, Map<String, String> configs) {
    Map<String, String> all = new HashMap<>(of(settings));
    all.putAll(configs);
    return new LogSettings(
        Math.min(Integer.parseInt(all.get(SEGMENT_BYTES.key())), LogSettings.SEGMENT_BYTES_MAX),
        Math.max(Long.parseLong(all.get(SEGMENT_MS.key())), LogSettings.SEGMENT_MILLIS_MIN),
        Long.parseLong(all.get(RETENTION_MS.key())),
        Long.parseLong(all.get(RETENTION_BYTES.key())));
  }

  /** True if the {@code cleanup.policy} of a topic with these configs contains the item. */
  static boolean hasPolicy(Map<String, String> configs, String item) {
    String policy = configs.get(TopicConfig.CLEANUP_POLICY.key());
    return policy == null ? item.equals("delete") : ConfigRule.items(policy).contains(item);
  }

  private static long defaultOf(TopicConfig config) {
    return Long.parseLong(requireNonNull(config.defaultValue()));
  }
}
