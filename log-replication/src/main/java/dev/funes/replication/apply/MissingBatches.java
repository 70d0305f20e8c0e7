package dev.funes.replication.apply;

import java.util.HashSet;
import java.util.Set;

/**
 * The segments of a raft group into which batches were applied that are not there, on their way
 * from the apply thread to the scrubber. Thread-safe.
 */
public final class MissingBatches {
  private final Set<SegmentId> segments = new HashSet<>();
  private boolean addedSinceAsked;

  synchronized void add(SegmentId segment) {
    segments.add(segment);
    addedSinceAsked = true;
  }

  /**
   * Hands them over, once none was added since the call before. A replica that catches up misses
   * what the others have trimmed or compacted, and will reach that trim or swap: this is no
   * corruption to report.
   */
  public synchronized Set<SegmentId> takeSettled() {
    Set<SegmentId> settled = addedSinceAsked ? Set.of() : Set.copyOf(segments);
    segments.removeAll(settled);
    addedSinceAsked = false;
    return settled;
  }
}
