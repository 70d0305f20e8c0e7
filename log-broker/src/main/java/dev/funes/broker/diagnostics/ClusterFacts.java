package dev.funes.broker.diagnostics;

import dev.funes.broker.Topology;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.RaftGroup;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of the nodes and Raft groups, as far as a principal may know it.
 *
 * @param detailed false if the description has only reachability, leaders and voters
 */
record ClusterFacts(DescribeClusterResponse description, boolean detailed) {

  /** What a principal without DESCRIBE on the cluster may know. */
  static ClusterFacts of(Topology topology) {
    Placement placement = topology.view().placement();
    DescribeClusterResponse.Builder cluster = DescribeClusterResponse.newBuilder();
    for (NodeEndpoint node : placement.nodes()) {
      cluster
          .addNodesBuilder()
          .setAddress(NodeAddress.newBuilder().setNodeId(node.id().value()))
          .setReachable(topology.reachable().containsKey(node.id()));
    }
    new TreeMap<>(topology.raftGroups())
        .forEach((id, replicas) -> {
          RaftGroup.Builder group = cluster.addRaftGroupsBuilder().setRaftGroup(id.value());
          replicas.desired().forEach(node -> group.addWished(node.value()));
          replicas.voters().forEach(node -> group.addVoters(node.value()));
          if (replicas.leader() != null) {
            group.getLeaderBuilder().setNodeId(replicas.leader().value());
          }
        });
    return new ClusterFacts(cluster.build(), false);
  }

  List<Node> nodes() {
    return description.getNodesList();
  }

  Optional<Node> node(int id) {
    return nodes().stream().filter(node -> node.getAddress().getNodeId() == id).findFirst();
  }

  boolean isReachable(int node) {
    return node(node).filter(Node::getReachable).isPresent();
  }

  List<RaftGroup> raftGroups() {
    return description.getRaftGroupsList();
  }

  List<RaftGroup> raftGroups(Collection<Integer> ids) {
    return raftGroups().stream().filter(group -> ids.contains(group.getRaftGroup())).toList();
  }

  /** Without a leader the voters are unknown, and the placement stands in for them. */
  static List<Integer> voters(RaftGroup group) {
    List<Integer> voters =
        group.getVotersCount() > 0 ? group.getVotersList() : group.getWishedList();
    return voters.stream().sorted().toList();
  }

  List<Integer> unreachableVoters(RaftGroup group) {
    return voters(group).stream().filter(node -> !isReachable(node)).toList();
  }

  /** How many more voters may fail; negative if that many must return for a quorum. */
  int spareVoters(RaftGroup group) {
    int voters = voters(group).size();
    return voters - unreachableVoters(group).size() - (voters / 2 + 1);
  }

  /** A leader that has lost its quorum takes a moment to step down. */
  boolean isAvailable(RaftGroup group) {
    return group.hasLeader() && spareVoters(group) >= 0;
  }

  /** True if every node responds and every Raft group has a leader. */
  boolean isComplete() {
    return nodes().stream().allMatch(Node::getReachable)
        && raftGroups().stream().allMatch(RaftGroup::hasLeader);
  }
}
