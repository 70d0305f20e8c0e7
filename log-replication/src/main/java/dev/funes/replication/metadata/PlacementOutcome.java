package dev.funes.replication.metadata;

import dev.funes.cluster.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a change to the placement or the nodes. */
public sealed interface PlacementOutcome {

  /** The change was made, or was already in effect. */
  record Done() implements PlacementOutcome {}

  /** The request is invalid in the current state. {@code field} names the offending value. */
  record Invalid(String field, String why) implements PlacementOutcome {}

  /** Nothing was changed: the Raft group is placed on these nodes instead of the expected ones. */
  record Moved(List<NodeId> replicas) implements PlacementOutcome {
    public Moved {
      replicas = List.copyOf(replicas);
    }
  }

  /** Nothing was changed: this node does not lead the metadata Raft group. */
  record NotLeader(@Nullable NodeId leader) implements PlacementOutcome {
    /** The leader is null if none is known. */
    public NotLeader(@Nullable NodeId leader) {
      this.leader = leader;
    }
  }

  /** Nothing was changed: the Raft group is not ready. */
  record Busy(long retryAfterMillis) implements PlacementOutcome {}

  /** The change may or may not have been made. */
  record UnknownOutcome(String why) implements PlacementOutcome {}
}
