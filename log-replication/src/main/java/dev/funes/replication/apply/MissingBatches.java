package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Passes the segments that lack an applied batch from a Raft group's apply thread to the scrubber.
 * Thread-safe.
 */
public final class MissingBatches {
  private final Map<SegmentId, Long> lastOffsets = new HashMap<>();
  private final Map<PartitionId, Long> catchUpIndexes = new HashMap<>();
  private final long restartIndex;
  private boolean addedSinceLastPoll;

  /**
   * @param restartIndex the commit index stored before this start. Until it is applied, any
   *     partition may have placeholders from the previous run
   */
  MissingBatches(long restartIndex) {
    this.restartIndex = restartIndex;
  }

  /**
   * Announces a placeholder, before readers can see it.
   *
   * @param committedIndex the leader's commit index, which covers the trim or swap that removed the
   *     batch there
   */
  synchronized void expect(PartitionId partition, long committedIndex) {
    catchUpIndexes.put(partition, committedIndex);
  }

  /** Returns true if entries after this index may still remove placeholders of the partition. */
  synchronized boolean awaitsCatchUp(PartitionId partition, long appliedIndex) {
    catchUpIndexes.values().removeIf(index -> index <= appliedIndex);
    return appliedIndex < restartIndex || catchUpIndexes.containsKey(partition);
  }

  synchronized void add(SegmentId segment, long offset) {
    lastOffsets.put(segment, offset);
    addedSinceLastPoll = true;
  }

  /**
   * Removes and returns the segments, but only if none was added since the previous call, so that a
   * segment with many placeholders is repaired once.
   *
   * @param caughtUp the segments of other partitions are kept
   * @return the offset of the last missing batch of each segment. A swap may since have split the
   *     segment, and moved that batch to another one
   */
  public synchronized Map<SegmentId, Long> takeSettled(Predicate<PartitionId> caughtUp) {
    Map<SegmentId, Long> settled = new HashMap<>(lastOffsets);
    settled.keySet().removeIf(segment -> addedSinceLastPoll || !caughtUp.test(segment.partition()));
    lastOffsets.keySet().removeAll(settled.keySet());
    addedSinceLastPoll = false;
    return settled;
  }
}
