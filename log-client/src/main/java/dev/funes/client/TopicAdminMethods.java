package dev.funes.client;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** The methods of {@link Admin} for topics and their offsets. Thread-safe. */
public abstract sealed class TopicAdminMethods permits GroupAdminMethods {
  final AdminParts parts;

  TopicAdminMethods(AdminParts parts) {
    this.parts = parts;
  }

  /**
   * Creates a topic.
   *
   * @param name 1 to 249 characters from {@code [a-zA-Z0-9._-]}, other than "." and ".."
   * @param partitionCount the number of partitions, at least 1
   * @param settings the topic's settings; null components take their defaults
   * @throws FunesException TOPIC_EXISTS, INVALID_ARGUMENT or LIMIT_EXCEEDED
   */
  public TopicInfo createTopic(String name, int partitionCount, TopicSettings settings) {
    return createTopic(name, partitionCount, settings, CleanupSettings.DEFAULTS);
  }

  /**
   * Creates a topic with a cleanup policy or compaction settings.
   *
   * @throws FunesException as {@link #createTopic(String, int, TopicSettings)} does
   */
  public TopicInfo createTopic(
      String name, int partitionCount, TopicSettings settings, CleanupSettings cleanup) {
    return createTopic(name, partitionCount, settings, cleanup, TopicSchema.NONE);
  }

  /**
   * Creates a topic that accepts only values that match a subject.
   *
   * @throws FunesException as the other overloads do; also if the subject does not exist
   */
  public TopicInfo createTopic(
      String name,
      int partitionCount,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema) {
    return createTopic(name, partitionCount, settings, cleanup, schema, LocalRetention.DEFAULTS);
  }

  /**
   * Creates a topic that may keep its old segments in the object store only.
   *
   * @throws FunesException as the other overloads do; also INVALID_ARGUMENT if {@code local} has a
   *     limit and the topic is compacted, or the cluster has no object store
   */
  public TopicInfo createTopic(
      String name,
      int partitionCount,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local) {
    return createTopic(
        name, partitionCount, settings, cleanup, schema, local, Deduplication.DEFAULTS);
  }

  /**
   * Creates a topic that may store a resent record once.
   *
   * @throws FunesException as the other overloads do
   */
  public TopicInfo createTopic(
      String name,
      int partitionCount,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local,
      Deduplication deduplication) {
    return parts.topics.create(
        name, partitionCount, settings, cleanup, schema, local, deduplication);
  }

  /** Returns all topics, sorted by name. */
  public List<TopicInfo> listTopics() {
    return parts.topics.list();
  }

  /**
   * Returns a topic's id, partition count, settings and configs.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public TopicInfo topic(String name) {
    return parts.topics.find(name).topic();
  }

  /**
   * Returns a topic with the leader, replicas, offsets and size of each partition. This is slower
   * than {@link #topic}, because the node may have to query other nodes.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public TopicDescription describeTopic(String name) {
    return parts.topics.describe(name);
  }

  /**
   * Changes a topic's settings and returns the updated topic. Null components are left unchanged.
   *
   * @throws FunesException UNKNOWN_TOPIC or INVALID_ARGUMENT
   */
  public TopicInfo alterTopic(String name, TopicSettings settings) {
    return alterTopic(name, settings, CleanupSettings.DEFAULTS);
  }

  /**
   * Changes a topic's settings and cleanup settings atomically. Null values are left unchanged. A
   * policy with retention applies the topic's retention settings at once, also their defaults.
   *
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT for an invalid value
   */
  public TopicInfo alterTopic(String name, TopicSettings settings, CleanupSettings cleanup) {
    return alterTopic(name, settings, cleanup, TopicSchema.UNCHANGED);
  }

  /** Also sets, changes or removes the topic's schema. Stored records are not checked. */
  public TopicInfo alterTopic(
      String name, TopicSettings settings, CleanupSettings cleanup, TopicSchema schema) {
    return alterTopic(name, settings, cleanup, schema, LocalRetention.DEFAULTS);
  }

  /**
   * Like {@link #alterTopic(String, TopicSettings, CleanupSettings, TopicSchema)}, and also changes
   * the local retention.
   *
   * @throws FunesException also INVALID_ARGUMENT if {@code local} has a limit and the topic is
   *     compacted, or the cluster has no object store
   */
  public TopicInfo alterTopic(
      String name,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local) {
    return alterTopic(name, settings, cleanup, schema, local, Deduplication.DEFAULTS);
  }

  /** Also changes the deduplication. */
  public TopicInfo alterTopic(
      String name,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local,
      Deduplication deduplication) {
    return alterTopic(
        name, settings, cleanup, schema, local, deduplication, /* allowDataLoss= */ false);
  }

  /**
   * Like the other methods, which fail with INVALID_ARGUMENT if a new cleanup policy would delete
   * records, but can allow that.
   */
  public TopicInfo alterTopic(
      String name,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local,
      Deduplication deduplication,
      boolean allowDataLoss) {
    return parts.topics.alter(name, settings, cleanup, schema, local, deduplication, allowDataLoss);
  }

  /**
   * Changes a topic's configs atomically and returns the updated topic. Configs have Kafka's names.
   *
   * @param delete the configs that return to their defaults
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT for an invalid name or value
   */
  public TopicInfo alterTopicConfigs(
      String name, Map<String, String> set, Collection<String> delete) {
    return alterTopicConfigs(name, set, delete, /* allowDataLoss= */ false);
  }

  /**
   * Like the other method, which fails with INVALID_ARGUMENT if a new {@code cleanup.policy} would
   * delete records, but can allow that.
   */
  public TopicInfo alterTopicConfigs(
      String name, Map<String, String> set, Collection<String> delete, boolean allowDataLoss) {
    return parts.topics.alterConfigs(name, set, delete, allowDataLoss);
  }

  /**
   * Makes the cluster reject every deletion, trim and setting that would drop the topic's records.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public TopicInfo protectTopic(String name) {
    return alterTopicConfigs(name, Map.of(TopicInfo.PROTECT_CONFIG, "true"), List.of());
  }

  /**
   * Reverses {@link #protectTopic}.
   *
   * @throws FunesException UNKNOWN_TOPIC; PERMISSION_DENIED without {@link
   *     AccessRule.Operation#UNPROTECT}
   */
  public TopicInfo unprotectTopic(String name) {
    return alterTopicConfigs(name, Map.of(), List.of(TopicInfo.PROTECT_CONFIG));
  }

  /**
   * Increases a topic's partition count and returns the updated topic. Existing records stay where
   * they are, but keys map to partitions differently afterwards.
   *
   * @param partitionCount the new total
   * @throws FunesException UNKNOWN_TOPIC; LIMIT_EXCEEDED; INVALID_ARGUMENT if the count is not
   *     greater than the current one, or if the topic is a mirror
   */
  public TopicInfo addPartitions(String name, int partitionCount) {
    return parts.topics.addPartitions(name, partitionCount, /* mirrorTopicId= */ 0);
  }

  /**
   * Deletes a topic and all of its records.
   *
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT if a queue, an exchange or subscribers
   *     still need the topic
   */
  public void deleteTopic(String name) {
    parts.topics.delete(name, false);
  }

  /**
   * Deletes a topic with its queues and its exchange, even if they have messages or bindings.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public void forceDeleteTopic(String name) {
    parts.topics.delete(name, true);
  }

  /**
   * Deletes the records before a position in every partition of a topic, by advancing the log start
   * offsets. An invalid request deletes nothing. After a timeout some partitions may be trimmed; it
   * is safe to retry.
   *
   * @param before the first record to keep; at or before the log start offset, nothing changes
   * @param dryRun if true, returns the result without deleting anything
   * @return one result for each partition, in order
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT for an offset beyond a partition's end
   */
  public List<TrimmedPartition> trimTopic(String name, LogPosition before, boolean dryRun) {
    return parts.topics.trim(name, before, dryRun);
  }

  /**
   * Trims the given partitions, each at its own position. An empty map trims nothing. Otherwise the
   * same as {@link #trimTopic(String, LogPosition, boolean)}.
   *
   * @throws FunesException UNKNOWN_TOPIC, UNKNOWN_PARTITION or INVALID_ARGUMENT
   */
  public List<TrimmedPartition> trimTopic(
      String name, Map<Integer, LogPosition> before, boolean dryRun) {
    return parts.topics.trim(name, before, dryRun);
  }

  /**
   * Resolves a position to an offset in each of the given partitions.
   *
   * @throws FunesException UNKNOWN_TOPIC or UNKNOWN_PARTITION if any of them does not exist
   */
  public SortedMap<TopicPartition, ListedOffset> listOffsets(
      Map<TopicPartition, LogPosition> places) {
    return parts.positions.list(places);
  }

  /**
   * Resolves one position, such as a timestamp, in every partition of the named topics. When
   * reading committed, it waits for the transactions that are open now if they hide the position.
   *
   * @throws FunesException UNKNOWN_TOPIC if any of the topics does not exist; TIMEOUT, with the
   *     field {@code transaction}, if such a transaction stays open for {@link
   *     ClientConfig#requestTimeout()}
   */
  public Cut cut(Collection<String> names, LogPosition position) {
    return parts.openTransactions.cut(parts.positions.partitions(names), position);
  }

  /**
   * Returns a cut after all records that these partitions have now. It waits and fails as {@link
   * #cut} does.
   */
  public Cut end(Set<TopicPartition> partitions) {
    return parts.openTransactions.cut(partitions, new LogPosition.End());
  }

  /**
   * Moves each offset of a cut back by a number of records, but not out of the log. Offsets without
   * a record, such as those of compacted records and transaction markers, do not count.
   *
   * @throws FunesException UNKNOWN_TOPIC or UNKNOWN_PARTITION if any of them does not exist
   * @throws IllegalArgumentException if the number is negative
   */
  public Cut cutBefore(Cut cut, long records) {
    return parts.positions.before(cut, records);
  }

  /**
   * Counts the records that a consumer would get between two cuts of the same partitions. The
   * result is an upper bound if a range has aborted records beyond its first MiB.
   *
   * @throws FunesException UNKNOWN_TOPIC or UNKNOWN_PARTITION if any of them does not exist
   */
  public long countRecords(Cut from, Cut to) {
    return parts.positions.count(from, to);
  }
}
