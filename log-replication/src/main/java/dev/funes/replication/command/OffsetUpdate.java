package dev.funes.replication.command;

import dev.funes.group.OffsetTarget;
import dev.funes.state.OffsetCause;
import java.util.List;

/**
 * Overwrites committed offsets of a consumer group, regardless of their current values.
 *
 * @param cause the cause to record in the offset history
 * @param undoneId for an UNDO, the history entry that it reverts; otherwise 0
 */
public record OffsetUpdate(OffsetCause cause, long undoneId, List<OffsetTarget> targets) {
  public OffsetUpdate {
    targets = List.copyOf(targets);
  }
}
