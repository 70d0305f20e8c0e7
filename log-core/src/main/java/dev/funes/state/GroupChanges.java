package dev.funes.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Collects one Raft entry's changes to consumer groups. Pending offsets and history bounds can be
 * read back; all other changes become visible when the batch is written.
 */
final class GroupChanges {
  private record OffsetKey(String group, long topicId, int partition) {}

  private final WriteBatch batch;
  private final GroupReads written;
  private final Map<OffsetKey, Optional<CommittedOffset>> offsets = new HashMap<>();
  private final Map<String, HistoryBounds> bounds = new HashMap<>();
  private final Set<String> deleted = new HashSet<>();
  private final Set<String> groupsWithPuts = new HashSet<>();
  private final Set<String> changedGroups = new HashSet<>();
  private int offsetWrites;

  GroupChanges(WriteBatch batch, GroupReads written) {
    this.batch = batch;
    this.written = written;
  }

  /** Returns the groups that have a put or a deleted offset, or were deleted. */
  Set<String> changedGroups() {
    return changedGroups;
  }

  int offsetWrites() {
    return offsetWrites;
  }

  @Nullable CommittedOffset offset(String group, long topicId, int partition) {
    Optional<CommittedOffset> changed = offsets.get(new OffsetKey(group, topicId, partition));
    if (changed != null) {
      return changed.orElse(null);
    }
    return deleted.contains(group) ? null : written.offset(group, topicId, partition);
  }

  void putOffset(String group, long topicId, int partition, CommittedOffset offset)
      throws RocksDBException {
    collect(group, StateKeys.offset(group, topicId, partition), StateValues.encode(offset));
    offsets.put(new OffsetKey(group, topicId, partition), Optional.of(offset));
    offsetWrites++;
  }

  void deleteOffset(String group, long topicId, int partition) throws RocksDBException {
    batch.delete(StateKeys.offset(group, topicId, partition));
    offsets.put(new OffsetKey(group, topicId, partition), Optional.empty());
    changedGroups.add(group);
  }

  void putRecord(String group, byte[] record) throws RocksDBException {
    collect(group, StateKeys.group(StateKeys.RECORDS, group), record);
  }

  long addHistory(
      String group,
      long timeMillis,
      OffsetCause cause,
      String memberId,
      long undoneId,
      List<OffsetChange> changes)
      throws RocksDBException {
    HistoryBounds before = bounds(group);
    long id = before.newestId() + 1;
    byte kind = cause == OffsetCause.COMMIT ? StateKeys.COMMITS : StateKeys.RESETS;
    collect(
        group,
        StateKeys.history(kind, group, id),
        GroupValues.encode(new HistoryEntry(id, timeMillis, cause, memberId, undoneId, changes)));
    put(group, new HistoryBounds(id, before.completeFromId()));
    return id;
  }

  void trimCommits(String group, long beforeId) throws RocksDBException {
    HistoryBounds before = bounds(group);
    long end = Math.min(beforeId, before.newestId() + 1);
    if (end <= before.completeFromId()) {
      return;
    }
    for (long id = before.completeFromId(); id < end; id++) {
      batch.delete(StateKeys.history(StateKeys.COMMITS, group, id));
    }
    put(group, new HistoryBounds(before.newestId(), end));
  }

  void trimResets(String group, long beforeId) throws RocksDBException {
    if (beforeId > 0) {
      delete(
          group,
          StateKeys.group(StateKeys.RESETS, group),
          StateKeys.history(StateKeys.RESETS, group, beforeId));
    }
  }

  void putBookmark(String group, Bookmark bookmark) throws RocksDBException {
    collect(group, StateKeys.bookmark(group, bookmark.name()), GroupValues.encode(bookmark));
  }

  void deleteBookmark(String group, String name) throws RocksDBException {
    batch.delete(StateKeys.bookmark(group, name));
    changedGroups.add(group);
  }

  void deleteGroup(String group) throws RocksDBException {
    for (byte kind : StateKeys.OF_GROUPS) {
      byte[] prefix = StateKeys.group(kind, group);
      delete(group, prefix, StateKeys.after(prefix));
    }
    offsets.keySet().removeIf(key -> key.group.equals(group));
    bounds.put(group, HistoryBounds.NOTHING);
    deleted.add(group);
    changedGroups.add(group);
  }

  /**
   * Deletes a range key by key where possible. After each range deletion, the next read reprocesses
   * all range tombstones in memory, so ten thousand of them would stall apply for minutes. A range
   * deletion is needed only if the batch has puts for the group, which a scan cannot see.
   */
  private void delete(String group, byte[] from, byte[] end) throws RocksDBException {
    if (groupsWithPuts.contains(group)) {
      batch.deleteRange(from, end);
      return;
    }
    for (byte[] key : written.keys(from, end)) {
      batch.delete(key);
    }
  }

  private void collect(String group, byte[] key, byte[] value) throws RocksDBException {
    batch.put(key, value);
    groupsWithPuts.add(group);
    changedGroups.add(group);
  }

  private HistoryBounds bounds(String group) {
    HistoryBounds changed = bounds.get(group);
    return changed == null ? written.bounds(group) : changed;
  }

  private void put(String group, HistoryBounds changed) throws RocksDBException {
    collect(group, StateKeys.group(StateKeys.BOUNDS, group), GroupValues.encode(changed));
    bounds.put(group, changed);
  }
}
