package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.ClusterMember;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.NodeDuty;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import java.util.List;

/** The description of a healthy cluster with three data Raft groups, for tests to change. */
final class TestCluster {
  static final long NOW = 1_800_000_000_000L;
  static final long GIB = 1L << 30;

  private final DescribeClusterResponse.Builder cluster =
      DescribeClusterResponse.newBuilder().setDataRaftGroupCount(3);

  /** Every Raft group has a replica on every node. */
  TestCluster(int nodeCount) {
    for (int id = 1; id <= nodeCount; id++) {
      cluster
          .addNodesBuilder()
          .setAddress(address(id))
          .setReachable(true)
          .setVersion("0.9.0")
          .setUptimeMillis(3_600_000)
          .setHeapMaxBytes(GIB)
          .setHeapUsedBytes(GIB - 1)
          .setDataBytesFree(50 * GIB)
          .setDiskReserveBytes(GIB);
      cluster.addMembersBuilder().setDuty(NodeDuty.NODE_DUTY_ACTIVE).getNodeBuilder().setNodeId(id);
    }
    for (int id = 0; id <= 3; id++) {
      RaftGroup.Builder group =
          cluster
              .addRaftGroupsBuilder()
              .setRaftGroup(id)
              .setLeader(address(Math.max(1, id)))
              .setPartitionCount(id == 0 ? 0 : 1);
      for (int node = 1; node <= nodeCount; node++) {
        group
            .addWished(node)
            .addVoters(node)
            .addReplicasBuilder()
            .setAddress(address(node))
            .setLagEntries(20);
      }
    }
  }

  static NodeAddress address(int id) {
    return NodeAddress.newBuilder().setNodeId(id).build();
  }

  Node.Builder node(int id) {
    return cluster.getNodesBuilder(id - 1);
  }

  ClusterMember.Builder member(int id) {
    return cluster.getMembersBuilder(id - 1);
  }

  RaftGroup.Builder raftGroup(int id) {
    return cluster.getRaftGroupsBuilder(id);
  }

  RaftReplica.Builder replica(int raftGroup, int node) {
    return raftGroup(raftGroup).getReplicasBuilder(node - 1);
  }

  void stop(int... ids) {
    for (int id : ids) {
      node(id).clear().setAddress(address(id));
    }
  }

  ClusterFacts facts() {
    return new ClusterFacts(cluster.build(), true);
  }

  static List<String> codes(ExplainResponse explanation) {
    return explanation.getFindingsList().stream().map(Finding::getCode).toList();
  }
}
