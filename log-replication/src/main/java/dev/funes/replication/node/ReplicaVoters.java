package dev.funes.replication.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.membership.ReplicaPeers;
import dev.funes.replication.membership.VoterMovement;
import dev.funes.replication.membership.VoterRemovalOutcome;
import java.util.concurrent.CompletableFuture;

/** Reports and changes the voters of this node's Raft groups. Thread-safe. */
public final class ReplicaVoters {
  private final ReplicaParts parts;

  ReplicaVoters(ReplicaParts parts) {
    this.parts = parts;
  }

  /**
   * Lets this replica ask the others. Until then it comes to no raft group that has voters, and one
   * whose replica was damaged stays away.
   */
  public void connect(ReplicaPeers peers) {
    parts.connect(peers);
  }

  /**
   * Makes sure that a raft group, which this node leads, does not count on the replica of a node:
   * it is removed from the voters unless that is so.
   *
   * @param onlyAsk changes nothing
   */
  public CompletableFuture<VoterRemovalOutcome> forget(
      RaftGroupId id, NodeId lost, boolean onlyAsk) {
    return parts.forget(id, lost, onlyAsk);
  }

  /** The voters of a raft group, and what is being done about them. */
  public VoterMovement movement(RaftGroupId id) {
    return parts.movement(id);
  }
}
