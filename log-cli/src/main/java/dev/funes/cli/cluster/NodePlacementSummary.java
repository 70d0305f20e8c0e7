package dev.funes.cli.cluster;

import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterMember;
import dev.funes.client.RaftGroupDescription;
import org.jspecify.annotations.Nullable;

/** Checks a cluster description for the completion of membership and placement changes. */
final class NodePlacementSummary {
  private NodePlacementSummary() {}

  static @Nullable ClusterMember member(ClusterDescription cluster, int node) {
    return cluster.members().stream()
        .filter(member -> member.node().nodeId() == node)
        .findFirst()
        .orElse(null);
  }

  /** True if the node is running, is registered and has a replica of the metadata Raft group. */
  static boolean hasJoined(ClusterDescription cluster, int node) {
    ClusterMember member = member(cluster, node);
    return member != null
        && !member.dataId().isEmpty()
        && cluster.raftGroups().stream()
            .filter(group -> group.raftGroup() == 0)
            .allMatch(group -> group.placement().isDone() && hasReplica(group, node));
  }

  /** True if no data Raft group has the node as a current or desired replica. */
  static boolean isEmpty(ClusterDescription cluster, int node) {
    return cluster.raftGroups().stream()
        .filter(group -> group.raftGroup() != 0)
        .allMatch(group -> isOff(group, node));
  }

  /** True if the node has left the cluster and all Raft groups. */
  static boolean isRemoved(ClusterDescription cluster, int node) {
    return member(cluster, node) == null
        && cluster.raftGroups().stream().allMatch(group -> isOff(group, node));
  }

  /** True if no moves are planned or in progress. */
  static boolean isSettled(ClusterDescription cluster) {
    return !cluster.balancing()
        && cluster.movesLeft() == 0
        && cluster.raftGroups().stream().allMatch(group -> group.placement().isDone());
  }

  static boolean hasReplica(RaftGroupDescription group, int node) {
    return group.replicas().stream()
        .anyMatch(replica -> replica.address().nodeId() == node && replica.appliedIndex() != null);
  }

  private static boolean isOff(RaftGroupDescription group, int node) {
    return group.placement().isDone()
        && !group.placement().voters().contains(node)
        && !group.placement().wished().contains(node);
  }
}
