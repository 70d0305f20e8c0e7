package dev.funes.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.PeerClient;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.replication.node.Replica;
import dev.funes.server.FunesNode;
import dev.funes.server.grpc.peer.GrpcPeerNetwork;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Merges the status responses of three nodes. */
@Tag("cluster")
class ClusterStatusTest {
  private static final int RAFT_GROUP = 1;

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  @Test
  void isNotHealthyWhileAVoterHasNoReplica() {
    Replica replica = CLUSTER.node(1).replica();
    try (PeerClient peers = new GrpcPeerNetwork(replica, PeerDialer.PLAINTEXT).newClient()) {
      ClusterStatus status = new ClusterStatus(replica, nodeStatus(replica), peers);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(status.merge(responses(0)).getProblemsList()).isEmpty());

      int follower = follower(status.merge(responses(0)));
      DescribeClusterResponse described = status.merge(responses(follower));

      assertThat(described.getHealthy()).isFalse();
      assertThat(described.getProblemsList())
          .containsExactly("raft group 1 has no replica yet on nodes [" + follower + "]");
    }
  }

  @Test
  void aNodeThatIsOpeningItsPortsIsNotHealthyAndRejectsLeadershipTransfers() {
    CLUSTER.awaitPreferredLeaders();
    Replica replica = CLUSTER.node(1).replica();
    RaftGroupId group = new RaftGroupId(RAFT_GROUP);
    try (PeerClient peers = new GrpcPeerNetwork(replica, PeerDialer.PLAINTEXT).newClient()) {
      ClusterStatus status = new ClusterStatus(replica, nodeStatus(replica), peers);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(status.merge(responses(0)).getProblemsList()).isEmpty());
      int follower = follower(status.merge(responses(0)));
      Replica starting = CLUSTER.node(follower).replica();
      Replica leader = CLUSTER.node(replica.leader(group).value()).replica();

      starting.monitor().markStarting(true);
      try {
        assertThat(status.merge(responses(0)).getProblemsList())
            .containsExactly(
                "node " + follower + " is still opening its ports or migrating its data");
        assertThatThrownBy(() -> leader.transferLeadership(group, starting.self()).join())
            .hasStackTraceContaining("still opening its ports");
        assertThat(leader.leader(group)).isEqualTo(leader.self());
      } finally {
        starting.monitor().markStarting(false);
      }
    }
  }

  @Test
  void aLeaderBehindABrokenPathIsStillTheLeader() {
    CLUSTER.awaitPreferredLeaders();
    Replica replica = CLUSTER.node(3).replica();
    try (PeerClient peers = new GrpcPeerNetwork(replica, PeerDialer.PLAINTEXT).newClient()) {
      ClusterStatus status = new ClusterStatus(replica, nodeStatus(replica), peers);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() ->
              status.merge(responses(0)).getHealthy()
                  && new NodeId(1).equals(replica.leader(RaftGroupId.METADATA)));
      var responses = responses(0);
      responses.put(new NodeId(1), CompletableFuture.completedFuture(Optional.empty()));
      assertThat(status.merge(responses).getProblemsList()).contains("raft group 0 has no leader");

      DescribeClusterResponse.Builder third = nodeStatus(replica).describe().toBuilder();
      third
          .getNodesBuilder(0)
          .addBrokenPathsBuilder()
          .setToNodeId(1)
          .setPortName("port")
          .setPort(7070)
          .setReason("why");
      responses.put(replica.self(), CompletableFuture.completedFuture(Optional.of(third.build())));
      DescribeClusterResponse described = status.merge(responses);

      assertThat(described.getRaftGroups(0).getLeader().getNodeId()).isOne();
      assertThat(described.getProblemsList())
          .contains("node 3 cannot reach node 1 on port 7070: why")
          .doesNotContain("raft group 0 has no leader");
    }
  }

  private static NodeStatus nodeStatus(Replica replica) {
    return new NodeStatus(
        replica,
        "test",
        List.of(),
        () -> 0,
        new SecurityStatus(replica.self(), null, null),
        new NodeLoad(new BrokerLimits(1, 1, 1, 1, 1, 1, 1)),
        () -> 0);
  }

  /** Returns the status of each node, omitting the Raft group from that of one node. */
  private static Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses(
      int without) {
    Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses = new TreeMap<>();
    for (FunesNode node : CLUSTER.nodes()) {
      DescribeClusterResponse.Builder response = nodeStatus(node.replica()).describe().toBuilder();
      NodeId id = node.config().self();
      if (id.value() == without) {
        for (int i = response.getRaftGroupsCount() - 1; i >= 0; i--) {
          if (response.getRaftGroups(i).getRaftGroup() == RAFT_GROUP) {
            response.removeRaftGroups(i);
          }
        }
      }
      responses.put(id, CompletableFuture.completedFuture(Optional.of(response.build())));
    }
    return responses;
  }

  private static int follower(DescribeClusterResponse cluster) {
    int leader = cluster.getRaftGroups(RAFT_GROUP).getLeader().getNodeId();
    return leader == 1 ? 2 : 1;
  }
}
