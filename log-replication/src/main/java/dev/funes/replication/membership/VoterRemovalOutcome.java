package dev.funes.replication.membership;

import dev.funes.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/** The result of asking a Raft group to remove a node from its voters. */
public sealed interface VoterRemovalOutcome {

  /** It does not: the node is not one of its voters, and a quorum has confirmed that. */
  record Removed() implements VoterRemovalOutcome {}

  /** It does, or it is not certain; to be asked again. */
  record NotYet(String why) implements VoterRemovalOutcome {}

  /** Another node has to be asked. */
  record NotLeader(@Nullable NodeId leader) implements VoterRemovalOutcome {
    /**
     * Another node leads.
     *
     * @param leader null when nobody is known to
     */
    public NotLeader(@Nullable NodeId leader) {
      this.leader = leader;
    }
  }
}
