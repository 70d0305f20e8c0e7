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
   * Sets the connection to other nodes. Until then, this node cannot join an existing Raft group or
   * rebuild a corrupt replica.
   */
  public void connect(ReplicaPeers peers) {
    parts.connect(peers);
  }

  /**
   * Removes a node from the voters of a Raft group that this node leads, if it is among them.
   *
   * @param checkOnly true to check without changing anything
   */
  public CompletableFuture<VoterRemovalOutcome> removeVoter(
      RaftGroupId id, NodeId lost, boolean checkOnly) {
    return parts.removeVoter(id, lost, checkOnly);
  }

  /** Returns the voters of a Raft group and any membership change in progress. */
  public VoterMovement movement(RaftGroupId id) {
    return parts.movement(id);
  }
}
