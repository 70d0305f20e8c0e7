package dev.funes.replication.membership;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes to ask in search of a Raft group's leader. It alternates between the replicas,
 * which finds the leader quickly in a large cluster, and all nodes, in case the placement is
 * outdated. Not thread-safe.
 */
final class LeaderSearch {
  private int guesses;
  private @Nullable NodeId hint;

  /** Returns null if there is no other node. */
  @Nullable NodeEndpoint next(Placement placement, RaftGroupId id, NodeId self) {
    NodeEndpoint hinted = hint == null || hint.equals(self) ? null : placement.node(hint);
    hint = null;
    if (hinted != null) {
      return hinted;
    }
    List<NodeEndpoint> others =
        placement.nodes().stream().filter(node -> !node.id().equals(self)).toList();
    List<NodeId> placed = placement.replicas(id);
    List<NodeEndpoint> replicas =
        others.stream().filter(node -> placed.contains(node.id())).toList();
    // Both turns of a round would ask the same node if every node is a replica.
    boolean alternates = !replicas.isEmpty() && replicas.size() < others.size();
    List<NodeEndpoint> candidates = alternates && guesses % 2 == 0 ? replicas : others;
    int round = alternates ? guesses / 2 : guesses;
    guesses++;
    return candidates.isEmpty() ? null : candidates.get(round % candidates.size());
  }

  /** Records a response, which is null if the call failed. */
  void onResponse(@Nullable VoterRemovalOutcome outcome) {
    if (outcome instanceof VoterRemovalOutcome.NotLeader(NodeId leader)) {
      hint = leader;
    }
  }
}
