package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.routing.NodeAddresses;
import dev.funes.client.Admin;
import dev.funes.client.ClusterNode;
import dev.funes.client.ClusterUpgrade;
import dev.funes.client.NodeDescription;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.MigrationMark;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.ForgetReplicaRequest;
import dev.funes.proto.v1.ForgetReplicaResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.proto.v1.UpgradeClusterRequest;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevOptions;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.testing.FreePorts;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class FeatureLevelTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(90);

  @TempDir Path data;
  private final List<NodeEndpoint> nodes = new ArrayList<>();

  @Test
  void aNewClusterRaisesItsLevelAndRejectsOldNodes() throws Exception {
    addNodes(1);
    try (DevCluster _ = start();
        Admin admin = admin()) {
      assertThat(admin.upgradeCluster(false)).isEqualTo(new ClusterUpgrade(19, 19));

      NodeEndpoint old = endpoint(2);
      Server oldNode = startOldNode(old, 18, 18);
      try {
        ClusterNode added = new ClusterNode(2, old.host(), old.clientPort(), old.raftPort());
        String message = "node 2 supports only feature level 18, but the cluster is at level 19";
        assertThatThrownBy(() -> admin.addNode(added)).hasMessageContaining(message);
        assertThatThrownBy(() -> admin.replaceNode(1, added, false)).hasMessageContaining(message);
        assertThat(admin.describeCluster().members()).hasSize(1);
      } finally {
        oldNode.shutdownNow();
      }

      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        var request = ForgetReplicaRequest.newBuilder().setNodeId(2).setSupportedFeatureLevel(18);
        ForgetReplicaResponse join =
            RaftGroupServiceGrpc.newBlockingStub(channel).forgetReplica(request.build());
        assertThat(join.getForgotten()).isFalse();
        assertThat(join.getWhyNot()).contains("node 2 supports only feature level 18");
        assertThatThrownBy(() -> upgradeTo(channel, 18)).hasMessageContaining("cannot be lowered");
        assertThatThrownBy(() -> upgradeTo(channel, 99)).hasMessageContaining("must be 18 to 19");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  @Tag("slow")
  void anOldClusterReachesLevel18ByItselfAnd19OnlyOnRequestAndWithEveryNode() throws Exception {
    addNodes(3);
    writeOldDirectory(3);
    try (DevCluster cluster = start();
        Admin admin = admin()) {
      assertThat(admin.describeCluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);

      cluster.stop(3);
      assertThatThrownBy(() -> admin.upgradeCluster(false))
          .hasMessageContaining("node 3 is unreachable");
      Server oldNode = startOldNode(nodes.getLast(), 18, 18);
      try {
        awaitAllNodes(admin);
        assertThatThrownBy(() -> admin.upgradeCluster(false))
            .hasMessageContaining("node 3 supports only level 18");
      } finally {
        oldNode.shutdownNow().awaitTermination();
      }

      Server olderNode = startOldNode(nodes.getLast(), 14, 14);
      try {
        await()
            .atMost(WAIT_MAX)
            .untilAsserted(() ->
                assertThat(admin.describeCluster().problems())
                    .anyMatch(line -> line.startsWith("node 3 supports only feature level 14")));
      } finally {
        olderNode.shutdownNow().awaitTermination();
      }

      cluster.start(3);
      awaitAllNodes(admin);
      assertThat(admin.upgradeCluster(true)).isEqualTo(new ClusterUpgrade(18, 19));
      assertThat(admin.describeCluster().featureLevel()).isEqualTo(18);

      assertThat(admin.upgradeCluster(false).featureLevel()).isEqualTo(19);
      for (int id = 1; id <= 3; id++) {
        Path file = identityFile(id);
        await()
            .atMost(WAIT_MAX)
            .until(() -> Files.readString(file).contains("\"featureLevel\" : 19"));
      }
    }
  }

  @Test
  @Tag("slow")
  void aNodeThatJoinsAMigratedClusterServesOnceItHasTheMetadata() throws Exception {
    addNodes(1);
    writeOldDirectory(1);
    try (DevCluster cluster = start();
        Admin admin = admin()) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      NodeEndpoint added = endpoint(2);
      MetadataGroup metadata = cluster.join(added).replica().metadata();
      assertThat(metadata.gate().holdsOlderData()).isTrue();

      admin.addNode(new ClusterNode(2, added.host(), added.clientPort(), added.raftPort()));

      await().atMost(WAIT_MAX).until(metadata.gate()::isOpen);
      try (Admin ofAdded = Admin.open(TestClients.config(added.clientAddress()))) {
        assertThat(ofAdded.listTopics()).hasSize(1);
      }
    }
  }

  @Test
  void theFirstTopicOfANewClusterIsCreatedAfterTheMigration() throws Exception {
    addNodes(1);
    try (DevCluster cluster = DevCluster.start(placement(), data, new DevOptions());
        Admin admin = admin()) {
      MetadataGroup metadata = cluster.node(1).replica().metadata();
      var isMigrated = new ConcurrentLinkedQueue<Boolean>();
      metadata.addListener(view -> {
        if (view.topic("orders") != null) {
          isMigrated.add(MigrationMark.isIn(metadata.catalog()));
        }
      });

      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);

      await().atMost(WAIT_MAX).until(() -> !isMigrated.isEmpty());
      assertThat(isMigrated).containsOnly(true);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0, false", "17, 17, false", "18, 17, true"})
  void aNodeWithOlderDataDoesNotStartBesideAnOlderVersion(
      int supported, int level, boolean canBeRaisedFirst) throws Exception {
    addNodes(2);
    writeOldDirectory(1);
    String identity = Files.readString(identityFile(1));
    Server oldNode = startOldNode(nodes.getLast(), supported, level);
    try {
      assertThatThrownBy(this::start)
          .isInstanceOf(StartException.class)
          .hasMessageContaining("node 2 runs an older version at feature level " + level)
          .hasMessageContaining("stop all nodes")
          .matches(e -> e.getMessage().contains("funes cluster upgrade") == canBeRaisedFirst);
    } finally {
      oldNode.shutdownNow().awaitTermination();
    }
    assertThat(identityFile(1)).hasContent(identity);
    assertThat(data.resolve("node-1/raft")).doesNotExist();
  }

  private void addNodes(int count) throws IOException {
    for (int id = 1; id <= count; id++) {
      nodes.add(endpoint(id));
    }
  }

  private Placement placement() {
    return Placement.of("test", nodes);
  }

  /** Writes what a build without feature levels has when it is about to found the cluster. */
  private void writeOldDirectory(int id) throws IOException {
    List<Integer> ids = nodes.stream().map(node -> node.id().value()).toList();
    int raftGroups = placement().dataRaftGroupCount();
    String dataId = UUID.randomUUID().toString();
    new NodeIdentity("test", id, ids, ids.size(), raftGroups, dataId, false, false, 0, 0)
        .write(Files.createDirectories(data.resolve("node-" + id)));
  }

  private DevCluster start() {
    DevCluster cluster =
        DevCluster.start(
            placement(),
            data,
            new DevOptions()
                .fatal((why, cause) -> {
                  throw new AssertionError(why, cause);
                }));
    assertThat(cluster.awaitReady(WAIT_MAX.toMillis())).isTrue();
    return cluster;
  }

  private Admin admin() {
    return Admin.open(TestClients.config(nodes.getFirst().clientAddress()));
  }

  private Path identityFile(int id) {
    return data.resolve("node-" + id).resolve("node.json");
  }

  private static NodeEndpoint endpoint(int id) throws IOException {
    List<Integer> ports = FreePorts.pick(2);
    return new NodeEndpoint(new NodeId(id), "127.0.0.1", ports.get(0), ports.get(1));
  }

  private static void awaitAllNodes(Admin admin) {
    await()
        .atMost(WAIT_MAX)
        .until(() -> admin.describeCluster().nodes().stream().allMatch(NodeDescription::reachable));
  }

  private static void upgradeTo(ManagedChannel channel, int level) {
    var _ =
        ClusterServiceGrpc.newBlockingStub(channel)
            .upgradeCluster(UpgradeClusterRequest.newBuilder().setFeatureLevel(level).build());
  }

  /** Describes itself as a node of an earlier release does. */
  private static Server startOldNode(NodeEndpoint node, int supported, int level)
      throws IOException {
    DescribeClusterResponse.Builder own =
        DescribeClusterResponse.newBuilder().setNodeId(node.id().value()).setFeatureLevel(level);
    own.addNodes(
        Node.newBuilder()
            .setAddress(NodeAddresses.of(node))
            .setReachable(true)
            .setSupportedFeatureLevel(supported));
    return NettyServerBuilder.forAddress(new InetSocketAddress(node.host(), node.clientPort()))
        .addService(
            new ClusterServiceGrpc.ClusterServiceImplBase() {
              @Override
              public void describeCluster(
                  DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
                out.onNext(own.build());
                out.onCompleted();
              }
            })
        .build()
        .start();
  }
}
