package dev.funes.replication;

import java.util.HashSet;
import java.util.Set;

/**
 * The segments of a raft group into which batches were applied that are not there, on their way
 * from the apply thread to the {@link Scrubber}. Thread-safe.
 */
final class MissingBatches {
  private final Set<Scrubber.Place> segments = new HashSet<>();
  private boolean addedSinceAsked;

  synchronized void add(Scrubber.Place segment) {
    segments.add(segment);
    addedSinceAsked = true;
  }

  /**
   * Hands them over, once none was added since the call before. A replica that catches up misses
   * what the others have deleted, and will come to that deletion: this is no damage to report.
   */
  synchronized Set<Scrubber.Place> takeSettled() {
    Set<Scrubber.Place> settled = addedSinceAsked ? Set.of() : Set.copyOf(segments);
    segments.removeAll(settled);
    addedSinceAsked = false;
    return settled;
  }
}
