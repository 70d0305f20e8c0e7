package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.replication.ReplicaLimits;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.grpc.peer.FirstContact.PeerView;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks which nodes may start with an empty directory while the cluster runs. */
@Tag("cluster")
class StartupCheckTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  @TempDir Path empty;

  @Test
  void aNodeThatHasLostItsDirectoryIsRejected() throws IOException {
    awaitRegistered();
    Path data = CLUSTER.node(2).config().data();
    Path kept = data.resolveSibling("kept");
    CLUSTER.kill(2);
    Files.move(data, kept);
    try {
      assertThatThrownBy(() -> CLUSTER.restart(2))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("node 2 had data before")
          .hasMessageContaining("replace-node 2");
    } finally {
      delete(data);
      Files.move(kept, data);
    }
    CLUSTER.restart(2);
    CLUSTER.awaitLeaders();
  }

  @Test
  void anUnknownNodeIsAdvisedToJoin() {
    awaitRegistered();

    assertRejected(
        "cluster has nodes [1, 2, 3] but no node 4; start it with --join", "test", false, false);
  }

  @Test
  void aNodeOfAnotherClusterIsRejected() {
    awaitRegistered();

    assertRejected("belongs to cluster test", "other", true, false);
    assertRejected("belongs to cluster test", "other", false, false);
  }

  @Test
  void aNodeThatJoinsMustNotExpectAnotherNumberOfRaftGroups() {
    awaitRegistered();

    assertRejected("the cluster was founded with 3 data raft groups", "test", true, true);
  }

  @Test
  void aFounderTakesTheNumberOfRaftGroupsFromTheFoundersThatRun() {
    NodeConfig config = config("test", false, false);
    PeerView older = new PeerView(1, "test", false, 3, Map.of(), Set.of(), 0, 19, 19);
    PeerView newer = new PeerView(2, "test", false, 6, Map.of(), Set.of(), 0, 19, 19);
    PeerView founded = new PeerView(2, "test", true, 6, Map.of(), Set.of(), 0, 19, 19);

    assertThat(StartupCheck.foundingCount(config, List.of())).isEqualTo(7);
    assertThat(StartupCheck.foundingCount(config, List.of(newer, older))).isEqualTo(3);
    assertThat(StartupCheck.foundingCount(config, List.of(older, founded))).isEqualTo(6);
    assertThatThrownBy(
            () -> StartupCheck.foundingCount(config("test", false, true), List.of(older)))
        .hasMessageContaining("'raft-groups' is 7");
  }

  private NodeConfig config(String clusterId, boolean join, boolean raftGroupsGiven) {
    NodeEndpoint newcomer = new NodeEndpoint(new NodeId(4), "127.0.0.1", 1, 2);
    Placement placement = CLUSTER.node(1).config().placement();
    return new NodeConfig(
        newcomer.id(),
        new Placement(
            clusterId,
            Stream.concat(placement.nodes().stream(), Stream.of(newcomer)).toList(),
            3,
            7),
        empty,
        empty.resolve("raft"),
        ApiLimits.DEFAULTS,
        ReplicaLimits.DEFAULTS,
        join,
        raftGroupsGiven,
        0);
  }

  private void assertRejected(
      String message, String clusterId, boolean join, boolean raftGroupsGiven) {
    NodeConfig config = config(clusterId, join, raftGroupsGiven);

    assertThatThrownBy(() -> identityOf(config))
        .isInstanceOf(StartException.class)
        .hasMessageContaining(message);
    assertThat(empty).isEmptyDirectory();
  }

  private static void awaitRegistered() {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            CLUSTER.nodes().stream()
                .allMatch(node -> node.replica().view().members().dataIds().size() == 3));
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static NodeIdentity identityOf(NodeConfig config) throws IOException {
    return StartupCheck.store(
        config,
        StartupCheck.find(config),
        config.join(),
        StartupCheck.CONTACT_MILLIS,
        PeerDialer.PLAINTEXT);
  }
}
