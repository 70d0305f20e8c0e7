package dev.funes.replication.recovery;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.state.CommittedOffset;
import dev.funes.state.HistoryEntry;
import dev.funes.state.KeyedState;
import dev.funes.state.OffsetCause;
import dev.funes.state.OffsetChange;
import dev.funes.time.HostClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Undoes commits in one participant. A marker or history entry does not name its transaction, but
 * has the time of the Raft entry that wrote it. The methods return false if an effect may remain.
 */
record CommitUndo(SurvivingGroup group, List<TransactionHistory.Arrival> commits) {
  private record MarkerKey(long producerId, short epoch, long millis) {}

  CommitUndo {
    commits =
        commits.stream()
            .sorted(Comparator.comparingLong(TransactionHistory.Arrival::timeMillis))
            .toList();
  }

  boolean removeRecords(PartitionId id) throws IOException {
    PartitionLog log = group.state().partitions().log(id);
    if (log == null) {
      return true;
    }
    Set<MarkerKey> markers =
        commits.stream()
            .map(each ->
                new MarkerKey(each.end().producerId(), each.end().epoch(), each.timeMillis()))
            .collect(Collectors.toSet());
    Map<Long, List<Long>> openBatches = new HashMap<>();
    group.forEachBatch(
        id,
        0,
        batch -> {
          if (batch.isControl()) {
            List<Long> batches = openBatches.remove(batch.producerId());
            if (batches != null
                && markers.contains(
                    new MarkerKey(
                        batch.producerId(), batch.producerEpoch(), batch.maxTimestamp()))) {
              batches.forEach(offset -> group.removeBatch(id, offset));
            }
          } else if (batch.isTransactional()) {
            openBatches
                .computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                .add(batch.baseOffset());
          }
        });
    // An upload keeps the records, and a compaction may have dropped the values that they replaced.
    return log.tier().segments().stream().allMatch(each -> each.lastAppendMillis() < firstMillis())
        && log.checkpoint().segments().stream()
            .allMatch(each -> each.generation() == 0 || each.lastAppendMillis() < firstMillis());
  }

  /** A partition that had no offset before goes back to its start, so that nothing is skipped. */
  boolean revertOffsets(
      String name, TransactionHistory history, ToLongFunction<PartitionId> startOffsets)
      throws IOException {
    Map<Long, Set<PartitionId>> byTime = new HashMap<>();
    commits.forEach(each ->
        byTime
            .computeIfAbsent(each.timeMillis(), _ -> new HashSet<>())
            .addAll(history.staged(name, each.end())));
    KeyedState state = group.state().keyed();
    Map<PartitionId, Long> offsets = new TreeMap<>();
    boolean isComplete = state.historyBounds(name).completeFromId() <= 1;
    for (HistoryEntry entry : state.history(name, Long.MAX_VALUE, Integer.MAX_VALUE)) {
      isComplete |= entry.cause() == OffsetCause.COMMIT && entry.timeMillis() <= firstMillis();
      for (OffsetChange change : entry.changes()) {
        PartitionId id = new PartitionId(change.topicId(), change.partition());
        if (byTime.getOrDefault(entry.timeMillis(), Set.of()).contains(id)) {
          offsets.merge(
              id, change.from() == null ? startOffsets.applyAsLong(id) : change.from(), Math::min);
        }
      }
    }
    long now = HostClock.SYSTEM.millis();
    group.change(changes -> {
      List<OffsetChange> changed = new ArrayList<>();
      offsets.forEach((id, offset) -> {
        CommittedOffset current = state.offset(name, id.topicId(), id.partition());
        if (current != null && current.offset() > offset) {
          changes.putOffset(
              name, id.topicId(), id.partition(), new CommittedOffset(offset, -1, "", now));
          changed.add(new OffsetChange(id.topicId(), id.partition(), current.offset(), offset));
        }
      });
      if (!changed.isEmpty()) {
        changes.addHistory(name, now, OffsetCause.RESET, "", 0, changed);
      }
    });
    return isComplete;
  }

  private long firstMillis() {
    return commits.getFirst().timeMillis();
  }
}
