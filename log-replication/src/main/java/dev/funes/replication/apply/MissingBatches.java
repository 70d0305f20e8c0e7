package dev.funes.replication.apply;

import java.util.HashMap;
import java.util.Map;

/**
 * Passes the segments that lack an applied batch from a Raft group's apply thread to the scrubber.
 * Thread-safe.
 */
public final class MissingBatches {
  private final Map<SegmentId, Long> lastOffsets = new HashMap<>();
  private boolean addedSinceLastPoll;

  synchronized void add(SegmentId segment, long offset) {
    lastOffsets.put(segment, offset);
    addedSinceLastPoll = true;
  }

  /**
   * Removes and returns the segments, but only if none was added since the previous call. A replica
   * that is catching up lacks batches that the others have trimmed or compacted. It will reach that
   * trim or swap, so they must not be reported as corruption.
   *
   * @return the offset of the last missing batch of each segment. A swap may since have split the
   *     segment, and moved that batch to another one
   */
  public synchronized Map<SegmentId, Long> takeSettled() {
    Map<SegmentId, Long> settled = addedSinceLastPoll ? Map.of() : Map.copyOf(lastOffsets);
    lastOffsets.keySet().removeAll(settled.keySet());
    addedSinceLastPoll = false;
    return settled;
  }
}
