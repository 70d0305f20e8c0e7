package dev.funes.group;

import dev.funes.state.OffsetCause;
import java.util.List;

/**
 * A change of committed offsets that waits until no member owns the partitions.
 *
 * @param cause the cause to record in the history
 * @param undoneId for an UNDO, the history entry that it reverts; otherwise 0
 * @param startedMillis the coordinator's time of the request
 */
public record PendingReset(
    OffsetCause cause, long undoneId, long startedMillis, List<OffsetTarget> targets) {
  public PendingReset {
    targets = List.copyOf(targets);
  }
}
