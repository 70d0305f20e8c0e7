package dev.funes.broker;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster and the leaders of its Raft groups, as one node knows them. It is a hint
 * for clients: the node that they reach still checks that it is the leader.
 *
 * @param isViewCurrent true if the view is known to contain every change committed before the
 *     request
 * @param reachable the nodes that respond, each with its advertised addresses by listener name
 * @param unreachable the nodes that no longer respond, with the addresses that they last advertised
 * @param raftGroups has an entry for every data Raft group
 */
public record Topology(
    NodeId self,
    ClusterView view,
    boolean isViewCurrent,
    Map<NodeId, Map<String, HostPort>> reachable,
    Map<NodeId, Map<String, HostPort>> unreachable,
    Map<RaftGroupId, Replicas> raftGroups) {

  /**
   * The replicas of one Raft group.
   *
   * @param leader null if there is none, or if it does not respond
   * @param desired the nodes that should have a replica, the preferred leader first
   * @param voters the nodes that have one; differs from {@code desired} while replicas move
   * @param inSync the reachable replicas that are caught up, including the leader
   */
  public record Replicas(
      @Nullable NodeId leader, List<NodeId> desired, List<NodeId> voters, List<NodeId> inSync) {
    /** Returns the desired replicas, followed by those that are being removed. */
    public List<NodeId> all() {
      return Stream.concat(desired.stream(), voters.stream()).distinct().toList();
    }

    public List<NodeId> adding() {
      return desired.stream().filter(node -> !voters.contains(node)).toList();
    }

    public List<NodeId> removing() {
      return voters.stream().filter(node -> !desired.contains(node)).toList();
    }
  }

  /** Returns null if the node does not respond or does not run the listener. */
  public @Nullable HostPort address(NodeId node, String listener) {
    return reachable.getOrDefault(node, Map.of()).get(listener);
  }

  /**
   * True if this node has lost contact with so many others that they may form a quorum without it.
   */
  public boolean isInMinority() {
    return unreachable.size() >= reachable.size();
  }

  public Replicas replicasOf(PartitionId partition) {
    return Objects.requireNonNull(raftGroups.get(view.placement().raftGroupOf(partition)));
  }

  /** Returns the node that coordinates a consumer group, or null if there is none right now. */
  public @Nullable NodeId coordinatorOf(String group) {
    return leaderOf(view.placement().raftGroupOfConsumerGroup(group));
  }

  /** Returns the leader of a data Raft group, or null if there is none right now. */
  public @Nullable NodeId leaderOf(RaftGroupId raftGroup) {
    return Objects.requireNonNull(raftGroups.get(raftGroup)).leader();
  }
}
