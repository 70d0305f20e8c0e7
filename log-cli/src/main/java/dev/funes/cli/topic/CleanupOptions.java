package dev.funes.cli.topic;

import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.TopicSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The compaction of a topic, as options of create and alter. */
final class CleanupOptions {
  @Option(
      names = "--compact",
      description =
          "Keep only the latest record of each key. Turns retention off, except for the"
              + " --retention or --retention-bytes given with it.")
  private boolean compact;

  @Option(
      names = "--tombstone-retention",
      paramLabel = "DURATION",
      description =
          "How long compaction keeps a tombstone, which is a record without a value. Default for a"
              + " new topic: 1d.")
  private @Nullable String tombstoneRetention;

  @Option(
      names = "--min-compaction-lag",
      paramLabel = "DURATION",
      description = "How long a record is safe from compaction. Default for a new topic: 0s.")
  private @Nullable String minLag;

  @Option(
      names = "--max-compaction-lag",
      paramLabel = "DURATION",
      description =
          "Compact once a record has waited this long, whatever the dirty ratio. Default for a new"
              + " topic: forever.")
  private @Nullable String maxLag;

  @Option(
      names = "--min-dirty-ratio",
      paramLabel = "RATIO",
      description =
          "Compact once this share of a partition's bytes is uncompacted, from 0 to 1. Default for"
              + " a new topic: 0.5.")
  private @Nullable Double minDirtyRatio;

  boolean compact() {
    return compact;
  }

  /** True if an option other than {@code --compact} was given. */
  boolean hasTuning() {
    return tombstoneRetention != null || minLag != null || maxLag != null || minDirtyRatio != null;
  }

  /** The values that were given. The retention options decide the policy of {@code --compact}. */
  CleanupSettings cleanup(TopicSettings given) {
    CleanupSettings cleanup = CleanupSettings.DEFAULTS;
    if (compact) {
      cleanup =
          cleanup.withPolicy(
              TopicSettingOptions.limitsRetention(given)
                  ? CleanupPolicy.COMPACT_AND_DELETE
                  : CleanupPolicy.COMPACT);
    }
    if (tombstoneRetention != null) {
      cleanup =
          cleanup.withTombstoneRetentionMillis(
              TopicSettingOptions.millis("--tombstone-retention", tombstoneRetention));
    }
    if (minLag != null) {
      cleanup =
          cleanup.withMinCompactionLagMillis(
              TopicSettingOptions.millis("--min-compaction-lag", minLag));
    }
    if (maxLag != null) {
      cleanup =
          cleanup.withMaxCompactionLagMillis(
              TopicSettingOptions.millisOrForever("--max-compaction-lag", maxLag));
    }
    if (minDirtyRatio != null) {
      if (!(minDirtyRatio >= 0 && minDirtyRatio <= 1)) {
        throw new IllegalArgumentException(
            "--min-dirty-ratio must be from 0 to 1, was " + minDirtyRatio);
      }
      cleanup = cleanup.withMinDirtyRatio(minDirtyRatio);
    }
    return cleanup;
  }

  /**
   * The settings for {@link #cleanup}: with {@code --compact}, an omitted retention limit is off.
   */
  TopicSettings settings(TopicSettings given) {
    return compact && TopicSettingOptions.limitsRetention(given)
        ? TopicSettingOptions.withoutOtherLimits(given)
        : given;
  }
}
