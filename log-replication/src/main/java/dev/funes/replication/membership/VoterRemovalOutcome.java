package dev.funes.replication.membership;

import dev.funes.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/** The result of asking a Raft group to remove a node from its voters. */
public sealed interface VoterRemovalOutcome {

  /** A quorum has confirmed that the node is not a voter. */
  record Removed() implements VoterRemovalOutcome {}

  /** The node is or may be a voter. The caller should retry. */
  record NotYet(String why) implements VoterRemovalOutcome {}

  /** The request must be sent to the leader. */
  record NotLeader(@Nullable NodeId leader) implements VoterRemovalOutcome {
    /** The leader is null if none is known. */
    public NotLeader(@Nullable NodeId leader) {
      this.leader = leader;
    }
  }
}
