package dev.funes.broker.group.coordinator;

import dev.funes.state.OffsetChange;
import java.util.List;

/**
 * The result of an update of committed offsets.
 *
 * @param historyId the id of the history entry that records the update, or 0 if nothing changed
 * @param changes the changes to the requested partitions
 */
public record OffsetsUpdated(long historyId, List<OffsetChange> changes) {
  public OffsetsUpdated {
    changes = List.copyOf(changes);
  }
}
