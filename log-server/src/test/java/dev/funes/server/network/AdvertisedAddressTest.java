package dev.funes.server.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterNode;
import dev.funes.client.NodeAddress;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DrainNodeRequest;
import dev.funes.proto.v1.Error;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.server.NodeInternals;
import dev.funes.server.TestClients;
import dev.funes.server.dev.DevAddresses;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevOptions;
import dev.funes.testing.FreePorts;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node N binds 127.0.2.N. Relays forward to it from 127.0.1.N, its host for the other nodes, and
 * from 127.0.3.N, which it advertises. A node that bound its host would find the ports in use.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
@Tag("cluster")
class AdvertisedAddressTest {
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  @TempDir Path directory;

  private final Map<Integer, FunesNode> nodes = new TreeMap<>();
  private final List<TcpRelay> relays = new ArrayList<>();
  private final int port;
  private final int raftPort;
  private final int entriesPort;
  private final int publicPort;

  AdvertisedAddressTest() throws IOException {
    List<Integer> ports = FreePorts.pick(4);
    port = ports.get(0);
    raftPort = ports.get(1);
    entriesPort = ports.get(2);
    publicPort = ports.get(3);
  }

  @AfterEach
  void close() throws IOException {
    nodes.values().forEach(NodeInternals::closeAtOnce);
    for (TcpRelay relay : relays) {
      relay.close();
    }
  }

  @Test
  void clientsUseAdvertisedAddressesAndNodesDoNot() throws IOException {
    List<TcpRelay> outside = List.of(route(1), route(2), route(3));
    for (int id = 1; id <= 3; id++) {
      start(id, entries(3), false);
    }
    await()
        .atMost(WAIT_MAX)
        .until(() -> nodes.values().stream().allMatch(AdvertisedAddressTest::isRegistered));
    assertThat(outside).allSatisfy(relay -> assertThat(relay.connections()).isZero());

    String bootstrap = advertised(1).server().toString();
    try (Admin admin = Admin.open(TestClients.config(bootstrap))) {
      await()
          .atMost(WAIT_MAX)
          .ignoreExceptions()
          .until(admin::describeCluster, ClusterDescription::healthy);
      admin.createTopic("events", 1, TopicSettings.DEFAULTS);
      TestClients.produce(bootstrap, "events", 0, List.of("a", "b"));
      assertThat(TestClients.consume(bootstrap, List.of(new TopicPartition("events", 0))))
          .extracting(TestClients::value)
          .containsExactly("a", "b");

      assertThat(addresses(admin)).containsExactly(advertised(1), advertised(2), advertised(3));
      assertThat(admin.describeTopic("events").partitions().getFirst().replicas())
          .containsExactlyInAnyOrder(advertised(1), advertised(2), advertised(3));
      assertThat(admin.describeCluster().members())
          .extracting(member -> member.node().host())
          .containsExactly("127.0.1.1", "127.0.1.2", "127.0.1.3");
    }
    await().atMost(WAIT_MAX).untilAsserted(this::assertNotLeaderErrorNamesAnAdvertisedAddress);
  }

  @Test
  void theOtherNodesLearnTheAddressOfAnAddedNodeAndItsChanges() throws IOException {
    route(1);
    route(2);
    start(1, entries(1), false);
    await().atMost(WAIT_MAX).until(() -> isRegistered(node(1)));
    start(2, entries(2), true);

    try (Admin admin = Admin.open(TestClients.config(advertised(1).server().toString()))) {
      admin.addNode(new ClusterNode(2, "127.0.1.2", port, raftPort));
      awaitNode2(admin, advertised(2));
      await().atMost(WAIT_MAX).until(() -> isRegistered(node(2)));

      relays.add(new TcpRelay("127.0.4.2", publicPort, "127.0.2.2", port));
      NodeInternals.closeAtOnce(node(2));
      start(2, entries(2).replace("127.0.3.2", "127.0.4.2"), true);
      awaitNode2(admin, new NodeAddress(2, "127.0.4.2", publicPort));

      NodeInternals.closeAtOnce(node(2));
      start(2, entries(2).replace(advertisedKeys(2), ""), true);
      awaitNode2(admin, new NodeAddress(2, "127.0.1.2", port));
    }
  }

  @Test
  void aDevClusterServesAnotherAddressBehindAPortMapping() throws IOException {
    relays.add(new TcpRelay("127.0.3.1", publicPort, "127.0.2.1", port));
    DevAddresses addresses = new DevAddresses("127.0.2.1", "127.0.3.1", publicPort);
    try (DevCluster cluster =
            DevCluster.start(
                DevCluster.onLoopback(1, port), directory, new DevOptions().addresses(addresses));
        Admin admin = Admin.open(TestClients.config(cluster.addresses().getFirst()));
        Admin inside = Admin.open(TestClients.config("127.0.0.1:" + port))) {
      assertThat(cluster.addresses()).containsExactly("127.0.3.1:" + publicPort);
      assertThat(addresses(admin)).containsExactly(advertised(1));
      assertThat(addresses(inside)).containsExactly(advertised(1));
    }
  }

  /** Asks node 1 only: a response from node 2 would have its own address anyway. */
  private static void awaitNode2(Admin admin, NodeAddress expected) {
    await()
        .atMost(WAIT_MAX)
        .ignoreExceptions()
        .untilAsserted(() -> {
          ClusterDescription cluster = admin.describeCluster();
          assertThat(cluster.nodeId()).isEqualTo(1);
          assertThat(cluster.raftGroups().getFirst().replicas())
              .extracting(replica -> replica.address())
              .contains(expected);
        });
  }

  private void assertNotLeaderErrorNamesAnAdvertisedAddress() throws IOException {
    int follower = node(1).replica().metadata().leads() ? 2 : 1;
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.3." + follower, publicPort).usePlaintext().build();
    try {
      DrainNodeRequest request =
          DrainNodeRequest.newBuilder().setNodeId(1).setDryRun(true).setForwarded(true).build();
      StatusRuntimeException rejection =
          catchThrowableOfType(
              StatusRuntimeException.class,
              () -> ClusterServiceGrpc.newBlockingStub(channel).drainNode(request));
      assertThat(rejection).isNotNull();
      var leader =
          Objects.requireNonNull(StatusProto.fromThrowable(rejection))
              .getDetails(0)
              .unpack(Error.class)
              .getLeader();
      assertThat(new NodeAddress(leader.getNodeId(), leader.getHost(), leader.getPort()))
          .isEqualTo(advertised(leader.getNodeId()));
    } finally {
      channel.shutdownNow();
    }
  }

  /** Registration goes through the client port of the metadata leader. */
  private static boolean isRegistered(FunesNode node) {
    return !node.replica().view().members().dataId(node.config().self()).isEmpty();
  }

  private static List<NodeAddress> addresses(Admin admin) {
    return admin.describeCluster().nodes().stream().map(node -> node.address()).toList();
  }

  private NodeAddress advertised(int id) {
    return new NodeAddress(id, "127.0.3." + id, publicPort);
  }

  private FunesNode node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  /** Opens the relays to a node and returns the one for its advertised address. */
  private TcpRelay route(int id) throws IOException {
    for (int internal : List.of(port, raftPort, entriesPort)) {
      relays.add(new TcpRelay("127.0.1." + id, internal, "127.0.2." + id, internal));
    }
    relays.add(new TcpRelay("127.0.3." + id, publicPort, "127.0.2." + id, port));
    return relays.getLast();
  }

  private String entries(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id ->
            "  - {id: %d, host: 127.0.1.%d, bind: 127.0.2.%d, port: %d, raft-port: %d, entries-port: %d%s}\n"
                .formatted(id, id, id, port, raftPort, entriesPort, advertisedKeys(id)))
        .collect(Collectors.joining());
  }

  private String advertisedKeys(int id) {
    return ", advertised-host: 127.0.3.%d, advertised-port: %d".formatted(id, publicPort);
  }

  private void start(int id, String entries, boolean join) throws IOException {
    String yaml = "cluster: nat\nraft-groups: 1\ndata: " + directory + "/{id}\nnodes:\n" + entries;
    Path file = Files.writeString(directory.resolve(id + ".yaml"), yaml);
    nodes.put(id, NodeInternals.start(NodeConfig.load(file, id, join), (_, _) -> {}, 0));
  }
}
