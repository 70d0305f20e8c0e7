package dev.funes.replication.apply;

import java.util.HashMap;
import java.util.Map;

/**
 * The segments of a raft group into which batches were applied that are not there, on their way
 * from the apply thread to the scrubber. Thread-safe.
 */
public final class MissingBatches {
  private final Map<SegmentId, Long> lastOffsets = new HashMap<>();
  private boolean addedSinceAsked;

  synchronized void add(SegmentId segment, long offset) {
    lastOffsets.put(segment, offset);
    addedSinceAsked = true;
  }

  /**
   * Hands them over, once none was added since the call before. A replica that catches up misses
   * what the others have trimmed or compacted, and will reach that trim or swap: this is no
   * corruption to report.
   *
   * @return the offset of the last missing batch of each segment. A swap may since have split the
   *     segment, and moved that batch to another one
   */
  public synchronized Map<SegmentId, Long> takeSettled() {
    Map<SegmentId, Long> settled = addedSinceAsked ? Map.of() : Map.copyOf(lastOffsets);
    lastOffsets.keySet().removeAll(settled.keySet());
    addedSinceAsked = false;
    return settled;
  }
}
