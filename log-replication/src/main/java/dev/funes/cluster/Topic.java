package dev.funes.cluster;

import static java.util.Objects.requireNonNull;

import dev.funes.log.LogSettings;
import dev.funes.record.Compression;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a topic.
 *
 * @param name see {@link TopicName}
 * @param topicId starts at 1, and is never reused
 * @param partitionCount 1 or more; partitions count from 0
 * @param settings apply to each partition
 * @param configs the stored {@link TopicConfig} values; see {@link #explicitConfigs}
 * @param mayHaveGrown true if partitions were added, so that a key can be in several, or if it
 *     began as a copy of several partitions. False for a topic that was stored without this flag
 */
public record Topic(
    String name,
    long topicId,
    int partitionCount,
    LogSettings settings,
    Map<String, String> configs,
    boolean mayHaveGrown) {

  /** A topic with its original partitions. */
  public Topic(
      String name,
      long topicId,
      int partitionCount,
      LogSettings settings,
      Map<String, String> configs) {
    this(name, topicId, partitionCount, settings, configs, false);
  }

  /** A topic without stored configs. */
  public Topic(String name, long topicId, int partitionCount, LogSettings settings) {
    this(name, topicId, partitionCount, settings, Map.of());
  }

  public Topic {
    configs = Map.copyOf(configs);
    TopicName.require(name);
    if (topicId < 1) {
      throw new IllegalArgumentException("topic id must be 1 or more, was " + topicId);
    }
    if (partitionCount < 1) {
      throw new IllegalArgumentException(
          "a topic must have at least 1 partition, but " + name + " has " + partitionCount);
    }
  }

  /**
   * The partition with this number.
   *
   * @throws IllegalArgumentException when the topic has no such partition
   */
  public PartitionId partition(int number) {
    if (!hasPartition(number)) {
      throw new IllegalArgumentException(
          "topic " + name + " has partitions 0 to " + (partitionCount - 1) + ", not " + number);
    }
    return new PartitionId(topicId, number);
  }

  /** All of its partitions, in the order of their numbers. */
  public Stream<PartitionId> partitions() {
    return IntStream.range(0, partitionCount).mapToObj(number -> new PartitionId(topicId, number));
  }

  public boolean hasPartition(int number) {
    return number >= 0 && number < partitionCount;
  }

  /** The stored settings, with the default segment size of a compacted topic where it applies. */
  public LogSettings reportedSettings() {
    boolean hasOwnSize =
        configs.containsKey(TopicConfig.SEGMENT_BYTES.key())
            || settings.segmentBytes() != LogSettings.SEGMENT_BYTES_DEFAULT;
    return hasOwnSize || !isCompacted()
        ? settings
        : new LogSettings(
            TopicConfigs.COMPACTED_SEGMENT_BYTES_DEFAULT,
            settings.segmentMillis(),
            settings.retentionMillis(),
            settings.retentionBytes());
  }

  /** The settings that leaders give the partitions. */
  public LogSettings partitionSettings() {
    LogSettings reported = reportedSettings();
    String internalBytes = configs.get(TopicConfig.INTERNAL_SEGMENT_BYTES.key());
    return new LogSettings(
            internalBytes == null
                ? reported.segmentBytes()
                : Math.clamp(
                    Long.parseLong(internalBytes),
                    LogSettings.SEGMENT_BYTES_MIN,
                    LogSettings.SEGMENT_BYTES_MAX),
            uncappedSegmentMillis(),
            hasRetention() ? reported.retentionMillis() : LogSettings.UNLIMITED,
            hasRetention() ? reported.retentionBytes() : LogSettings.UNLIMITED)
        .cappedByRetention();
  }

  /** The age at which a segment is rolled, unless retention needs shorter segments. */
  public long uncappedSegmentMillis() {
    // Compaction leaves the last segment alone until it has reached its maximum age.
    return isCompacted()
        ? Math.clamp(
            maxCompactionLagMillis(), LogSettings.SEGMENT_MILLIS_MIN, settings.segmentMillis())
        : settings.segmentMillis();
  }

  /** Like {@link #partitionSettings}, in a cluster where the local retention takes effect. */
  public LogSettings tieredPartitionSettings() {
    return localRetention().cap(partitionSettings());
  }

  /** False if {@code cleanup.policy} lacks {@code delete}, which turns retention off. */
  public boolean hasRetention() {
    return TopicConfigs.hasPolicy(configs, "delete");
  }

  /** True if {@code cleanup.policy} contains {@code compact}. */
  public boolean isCompacted() {
    return TopicConfigs.hasPolicy(configs, "compact");
  }

  /** Tiered storage is off for a compacted topic, whatever its configs say. */
  public LocalRetention localRetention() {
    LocalRetention local = LocalRetention.of(configs);
    return local.isOn() && !isCompacted() ? local : LocalRetention.OFF;
  }

  /** The topic's own setting. The queue that owns the topic can extend it. */
  public DeduplicationWindow deduplication() {
    return DeduplicationWindow.of(configs);
  }

  /** The topic's own setting. A pattern or one of its queues can protect it too. */
  public boolean isProtected() {
    return Boolean.parseBoolean(configs.get(TopicConfig.PROTECT.key()));
  }

  /** {@code delete.retention.ms}: how long compaction keeps a tombstone. */
  public long deleteRetentionMillis() {
    return Long.parseLong(valueOf(TopicConfig.DELETE_RETENTION_MS));
  }

  /** {@code min.compaction.lag.ms}: how long a record is safe from compaction. */
  public long minCompactionLagMillis() {
    return Long.parseLong(valueOf(TopicConfig.MIN_COMPACTION_LAG_MS));
  }

  /** {@code max.compaction.lag.ms}, which is {@code Long.MAX_VALUE} unless it is set. */
  public long maxCompactionLagMillis() {
    return Long.parseLong(valueOf(TopicConfig.MAX_COMPACTION_LAG_MS));
  }

  /** {@code min.cleanable.dirty.ratio}, from 0 to 1. */
  public double minCleanableDirtyRatio() {
    return Double.parseDouble(valueOf(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO));
  }

  /** The subject that record values must match; null if the topic has no schema. */
  public @Nullable String schemaSubject() {
    return configs.get(TopicConfig.SCHEMA_SUBJECT.key());
  }

  /** True if the topic has a schema, and its values start with a zero byte and a schema id. */
  public boolean hasFramedValues() {
    return "framed".equals(configs.get(TopicConfig.SCHEMA_MODE.key()));
  }

  /** The topic's own limit on the size of a batch, in bytes. */
  public int batchBytesMax() {
    String limit = configs.get(TopicConfig.MAX_MESSAGE_BYTES.key());
    return limit == null ? Integer.MAX_VALUE : Integer.parseInt(limit);
  }

  /** The topic's own limit on the size of a record in a compressed batch, in bytes. */
  public int decompressedRecordBytesMax() {
    String limit = configs.get(TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES.key());
    return limit == null ? Integer.MAX_VALUE : Integer.parseInt(limit);
  }

  /** True if share groups may write their dead letters to the topic. */
  public boolean acceptsDeadLetters() {
    return Boolean.parseBoolean(configs.get(TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE.key()));
  }

  /** True if the topic has its own limit on the size of a batch, and it exceeds this one. */
  public boolean allowsBatchesAbove(int bytes) {
    return configs.containsKey(TopicConfig.MAX_MESSAGE_BYTES.key()) && batchBytesMax() > bytes;
  }

  /** The codec of the stored batches; null if they keep that of their producer. */
  public @Nullable Compression compression() {
    return switch (configs.get(TopicConfig.COMPRESSION_TYPE.key())) {
      case null -> null;
      case "producer" -> null;
      case "uncompressed" -> Compression.NONE;
      case String codec -> Compression.valueOf(codec.toUpperCase(Locale.ROOT));
    };
  }

  /** The earliest timestamp that a producer may give a record now. */
  public long timestampMin(long nowMillis) {
    return nowMillis - timestampRange(TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS);
  }

  /** The latest timestamp that a producer may give a record now. */
  public long timestampMax(long nowMillis) {
    long range = timestampRange(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS);
    return range > Long.MAX_VALUE - nowMillis ? Long.MAX_VALUE : nowMillis + range;
  }

  private long timestampRange(TopicConfig bound) {
    String millis = configs.get(bound.key());
    if (millis == null) {
      millis = configs.get(TopicConfig.MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS.key());
    }
    return millis == null || usesLogAppendTime() ? Long.MAX_VALUE : Long.parseLong(millis);
  }

  /** True if the leader replaces the producers' timestamps with its own time. */
  public boolean usesLogAppendTime() {
    return "LogAppendTime".equals(configs.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE.key()));
  }

  /**
   * The configs that were set explicitly. A topic may be stored with settings but no configs, so a
   * setting that differs from its default counts as set.
   */
  public Map<String, String> explicitConfigs() {
    Map<String, String> explicit = new TreeMap<>(configs);
    Map<String, String> defaults = TopicConfigs.of(TopicConfigs.DEFAULT_SETTINGS);
    // A value beyond the bounds of its setting is reported as it was given.
    Map<String, String> fromConfigs = TopicConfigs.of(TopicConfigs.override(settings, configs));
    TopicConfigs.of(settings)
        .forEach((key, value) -> {
          boolean isCurrent = configs.containsKey(key) && value.equals(fromConfigs.get(key));
          if (!isCurrent && (configs.containsKey(key) || !value.equals(defaults.get(key)))) {
            explicit.put(key, value);
          }
        });
    return explicit;
  }

  /** This topic with other settings and configs. */
  public Topic with(LogSettings newSettings, Map<String, String> newConfigs) {
    return new Topic(name, topicId, partitionCount, newSettings, newConfigs, mayHaveGrown);
  }

  public Topic asGrown() {
    return new Topic(name, topicId, partitionCount, settings, configs, true);
  }

  private String valueOf(TopicConfig config) {
    return configs.getOrDefault(config.key(), requireNonNull(config.defaultValue()));
  }
}
