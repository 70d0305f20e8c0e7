package dev.funes.state;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Collects the changes of one Raft entry, which {@link KeyedState#write} writes atomically. It
 * cannot be reused after it is written or {@link #close closed}. Apply thread only.
 */
public final class StateChanges implements AutoCloseable {
  private final WriteBatch batch = new WriteBatch();
  private final Map<ProducerKey, Optional<ProducerState>> producers = new LinkedHashMap<>();
  private final Set<ProducerKey> droppedPartitions = new HashSet<>();
  private final Function<ProducerKey, @Nullable ProducerState> written;
  private final GroupChanges groups;
  private final RowChanges rows;

  StateChanges(
      Function<ProducerKey, @Nullable ProducerState> written,
      GroupReads writtenGroups,
      RowReader writtenRows) {
    this.written = written;
    this.groups = new GroupChanges(batch, writtenGroups);
    this.rows = new RowChanges(batch, writtenRows);
  }

  public RowChanges rows() {
    return rows;
  }

  public void putOffset(String group, long topicId, int partition, CommittedOffset offset) {
    collect(() -> groups.putOffset(group, topicId, partition, offset));
  }

  public void deleteOffset(String group, long topicId, int partition) {
    collect(() -> groups.deleteOffset(group, topicId, partition));
  }

  /** Returns a committed offset with these changes applied, or null. */
  public @Nullable CommittedOffset offset(String group, long topicId, int partition) {
    return groups.offset(group, topicId, partition);
  }

  /** Stores a consumer group's record, which is opaque to this package. */
  public void putGroupRecord(String group, byte[] record) {
    collect(() -> groups.putRecord(group, record));
  }

  /** Deletes all state of a consumer group, including its history and bookmarks. */
  public void deleteGroup(String group) {
    collect(() -> groups.deleteGroup(group));
  }

  /** Adds an entry to the history of a consumer group; returns its id, one above the last one's. */
  public long addHistory(
      String group,
      long timeMillis,
      OffsetCause cause,
      String memberId,
      long undoneId,
      List<OffsetChange> changed) {
    long[] id = new long[1];
    collect(() -> id[0] = groups.addHistory(group, timeMillis, cause, memberId, undoneId, changed));
    return id[0];
  }

  /** Deletes the commits before this history id. Entries with other causes are kept. */
  public void trimHistory(String group, long beforeId) {
    collect(() -> groups.trimCommits(group, beforeId));
  }

  /** Deletes the entries other than commits before this history id. */
  public void trimResets(String group, long beforeId) {
    collect(() -> groups.trimResets(group, beforeId));
  }

  public void putBookmark(String group, Bookmark bookmark) {
    collect(() -> groups.putBookmark(group, bookmark));
  }

  public void deleteBookmark(String group, String name) {
    collect(() -> groups.deleteBookmark(group, name));
  }

  public void putProducer(long topicId, int partition, long producerId, ProducerState state) {
    collect(() ->
        batch.put(StateKeys.producer(topicId, partition, producerId), StateValues.encode(state)));
    producers.put(new ProducerKey(topicId, partition, producerId), Optional.of(state));
  }

  public void deleteProducer(long topicId, int partition, long producerId) {
    collect(() -> batch.delete(StateKeys.producer(topicId, partition, producerId)));
    producers.put(new ProducerKey(topicId, partition, producerId), Optional.empty());
  }

  /**
   * Deletes all producers of a partition. Committed offsets are kept: they belong to the consumer
   * group's Raft group, which may be another one, and topic ids are never reused.
   */
  public void deletePartition(long topicId, int partition) {
    byte[] prefix = StateKeys.producers(topicId, partition);
    collect(() -> batch.deleteRange(prefix, StateKeys.after(prefix)));
    producers.keySet().removeIf(key -> isOf(key, topicId, partition));
    droppedPartitions.add(partitionKey(topicId, partition));
  }

  /** Returns a producer's state with these changes applied, or null. */
  public @Nullable ProducerState producer(long topicId, int partition, long producerId) {
    ProducerKey key = new ProducerKey(topicId, partition, producerId);
    Optional<ProducerState> changed = producers.get(key);
    if (changed != null) {
      return changed.orElse(null);
    }
    return droppedPartitions.contains(partitionKey(topicId, partition)) ? null : written.apply(key);
  }

  public boolean isEmpty() {
    return batch.count() == 0;
  }

  /** Frees the native memory of the write batch. */
  @Override
  public void close() {
    batch.close();
  }

  GroupChanges groups() {
    return groups;
  }

  WriteBatch batch() {
    return batch;
  }

  /** Producers that were set or, when empty, deleted. */
  Map<ProducerKey, Optional<ProducerState>> producers() {
    return producers;
  }

  boolean dropsAny() {
    return !droppedPartitions.isEmpty();
  }

  /** Returns true if these changes delete the earlier state of the key's partition. */
  boolean drops(ProducerKey key) {
    return droppedPartitions.contains(partitionKey(key.topicId(), key.partition()));
  }

  private static boolean isOf(ProducerKey key, long topicId, int partition) {
    return key.topicId() == topicId && key.partition() == partition;
  }

  private static ProducerKey partitionKey(long topicId, int partition) {
    return new ProducerKey(topicId, partition, -1);
  }

  interface Collecting {
    void run() throws RocksDBException;
  }

  static void collect(Collecting change) {
    try {
      change.run();
    } catch (RocksDBException e) {
      throw new IllegalStateException("failed to add a change to the write batch", e);
    }
  }
}
