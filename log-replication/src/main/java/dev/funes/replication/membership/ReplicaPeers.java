package dev.funes.replication.membership;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.RemoteLinks;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Calls the replicas on other nodes. */
public interface ReplicaPeers {

  /**
   * Calls {@link dev.funes.replication.node.ReplicaVoters#removeVoter} on another node. Fails if
   * the node does not respond in time.
   */
  CompletableFuture<VoterRemovalOutcome> removeVoter(
      NodeEndpoint to, RaftGroupId id, NodeId lost, boolean checkOnly);

  /**
   * Returns a node's applied index in a Raft group. Fails if the node has no replica or does not
   * respond in time.
   */
  CompletableFuture<Long> appliedIndex(NodeEndpoint of, RaftGroupId id);

  /** See {@link dev.funes.raft.RemoteLinks#reaches}. */
  CompletableFuture<RemoteLinks.Reach> reaches(NodeEndpoint from, Set<NodeId> targets);

  /** Calls {@link dev.funes.raft.NodeHealth#compare} on another node. */
  CompletableFuture<NodeDelays> compareSpeed(NodeEndpoint with, NodeId self, boolean isSlow);
}
