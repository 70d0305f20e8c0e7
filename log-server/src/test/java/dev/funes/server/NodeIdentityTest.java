package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.replication.ReplicaLimits;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.grpc.transport.PeerDialer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeIdentityTest {
  private static final String FORMAT_1 =
      """
      {"format": 1, "cluster": "demo", "node": 1, "nodes": [1, 2, 3], "replicationFactor": 3, "raftGroups": 6}
      """;

  private static final String RAFT_GROUP = "053321d7-68aa-33b5-8021-1218af0f5f87";

  @TempDir Path data;
  @TempDir Path other;
  private Path raftData;

  @BeforeEach
  void begin() {
    raftData = data.resolve("raft");
  }

  @Test
  void readsBackTheStoredIdentity() throws IOException {
    NodeConfig config = config("demo", 1, 3, 6, false);
    NodeIdentity created = identityOf(config);

    assertThat(created.isFounding()).isTrue();
    assertThat(identityOf(config)).isEqualTo(created);
    Files.createDirectories(raftData.resolve(RAFT_GROUP));
    created.asStarted().write(data);
    assertThat(identityOf(config).isFounding()).isFalse();
    assertThat(identityOf(config).dataId()).isEqualTo(created.dataId());
    assertThat(data.resolve("node.json")).content().contains("\"format\" : 4");
  }

  @Test
  void rejectsDataOfAnotherNodeOrCluster() throws IOException {
    identityOf(config("demo", 1, 3, 6, true));
    String before = Files.readString(data.resolve("node.json"));

    assertRejected(config("other", 1, 3, 6, true), "was created for cluster demo,");
    assertRejected(config("demo", 2, 3, 6, true), "was created for node 1,");
    assertRejected(config("demo", 1, 3, 5, true), "was created for raft-groups 6,");
    assertThat(data.resolve("node.json")).hasContent(before);
  }

  @Test
  void theConfiguredNodesMayChangeAfterBootstrap() throws IOException {
    NodeIdentity identity = identityOf(config("demo", 1, 3, 6, false));
    NodeConfig four = config("demo", 1, 4, 8, false);

    assertThat(identityOf(four)).isEqualTo(identity);
    assertThat(StartupCheck.placement(four, identity))
        .isEqualTo(config("demo", 1, 3, 6, false).placement());
  }

  @Test
  void upgradesTheOldFormatWithADataId() throws IOException {
    Files.createDirectories(raftData.resolve(RAFT_GROUP));
    Files.writeString(data.resolve("node.json"), FORMAT_1);

    NodeIdentity identity = identityOf(config("demo", 1, 3, 6, false));

    assertThat(identity.dataId()).hasSize(36);
    assertThat(identity.isFounding()).isFalse();
    assertThat(identityOf(config("demo", 1, 3, 6, false))).isEqualTo(identity);
  }

  @Test
  void theOldFormatRequiresTheInitialNodes() throws IOException {
    Files.writeString(data.resolve("node.json"), FORMAT_1);

    assertRejected(config("demo", 1, 4, 6, false), "was created for nodes [1, 2, 3],");
    assertThat(data.resolve("node.json")).hasContent(FORMAT_1);
  }

  @Test
  void rejectsAFormatOfALaterVersionAndNamesBoth() throws IOException {
    Files.writeString(data.resolve("node.json"), "{\"format\": 5, \"new\": true}");

    assertRejected(
        config("demo", 1, 3, 6, false),
        "has format version 5, but this version of Funes supports only 1 to 4");
  }

  @Test
  void aRaisedFeatureLevelIsStoredAndMustBeSupported() throws IOException {
    NodeConfig config = config("demo", 1, 3, 6, false);
    NodeIdentity raised = identityOf(config).withFeatureLevel(1);
    raised.write(data);

    assertThat(identityOf(config)).isEqualTo(raised);
    assertThat(data.resolve("node.json")).content().contains("\"format\" : 4");
    raised.withFeatureLevel(99).write(data);
    assertRejected(
        config, "the cluster is at feature level 99, but this version of Funes supports");
  }

  @Test
  void rejectsACorruptFile() throws IOException {
    for (String corrupt :
        List.of(
            "",
            "{",
            "[]",
            "{\"format\": 1}",
            "null",
            "{\"format\": 2}",
            "{\"format\": 3}",
            FORMAT_1.replace("1,", "2,"))) {
      Files.writeString(data.resolve("node.json"), corrupt);

      assertRejected(config("demo", 1, 3, 6, false), "node.json: is corrupt");
    }
  }

  @Test
  void restoresEitherFileFromTheOther() throws IOException {
    NodeConfig config = config("demo", 1, 3, 6, false);
    identityOf(config).asStarted().write(data);
    Files.createDirectories(raftData.resolve(RAFT_GROUP));
    NodeIdentity intact = identityOf(config);
    List<Path> both = List.of(data.resolve("node.json"), data.resolve("node.json.copy"));
    String content = Files.readString(both.getFirst());

    for (Path file : both) {
      for (int i = 0; i < content.length(); i++) {
        byte[] flipped = content.getBytes(StandardCharsets.UTF_8);
        flipped[i] ^= (byte) (1 << (i % 8));
        Files.write(file, flipped);
        assertThat(identityOf(config)).as("byte %d of %s", i, file).isEqualTo(intact);
        assertThat(file).hasContent(content);
      }
      Files.writeString(file, content.substring(0, content.length() / 2));
      assertThat(identityOf(config)).isEqualTo(intact);
      Files.delete(file);
      assertThat(identityOf(config)).isEqualTo(intact);
      assertThat(both).allSatisfy(each -> assertThat(each).hasContent(content));
    }

    for (Path file : both) {
      Files.writeString(file, content.replace("true", "false"));
    }
    assertRejected(config, "node.json.copy: is corrupt");
  }

  /** Otherwise the node could vote after each restart, until the cluster rejects it again. */
  @Test
  void aDirectoryThatTheClusterHasRejectedIsNotStartedAgain() throws IOException {
    identityOf(config("demo", 1, 3, 6, false));

    StartupCheck.markRejected(data, "the cluster knows node 1 with another data directory");

    assertRejected(config("demo", 1, 3, 6, false), "knows node 1 with another data directory");
  }

  @Test
  void rejectsRaftLogsWithoutAnIdentityFile() throws IOException {
    Files.createDirectories(raftData.resolve(RAFT_GROUP));

    assertRejected(config("demo", 1, 3, 6, false), "contains Raft logs, but node.json is missing");
  }

  /** A node without its Raft logs has lost its votes. */
  @Test
  void aNodeThatRanBeforeNeedsItsRaftLogs() throws IOException {
    NodeConfig usual = config("demo", 1, 3, 6, false);
    NodeIdentity identity = identityOf(usual).asStarted();
    identity.write(data);
    Path logs = raftData;
    Files.createDirectories(logs.resolve(RAFT_GROUP));
    RaftData.claim(usual, identity);

    raftData = other.resolve("1");
    NodeConfig apart = config("demo", 1, 3, 6, false);
    assertRejected(apart, logs + ": contains Raft logs, but 'raft-data' is " + raftData);
    assertThat(raftData).doesNotExist(); // Otherwise mv would put the logs inside it.
    Files.move(logs, raftData);
    assertThat(identityOf(apart)).isEqualTo(identity);
    assertRejected(usual, logs + ": contains no Raft logs, but node 1 has run before");
    Files.createDirectories(other.resolve("2"));
    Files.move(raftData, other.resolve("2/raft")); // one directory too deep
    raftData = other.resolve("2");
    assertRejected(
        config("demo", 1, 3, 6, false),
        raftData + ": contains no Raft logs, but node 1 has run before");
  }

  @Test
  void rejectsTheRaftLogsOfAnotherDirectory() throws IOException {
    raftData = other;
    NodeConfig config = config("demo", 1, 3, 6, false);
    NodeIdentity.create(config("demo", 2, 3, 6, false), 6, 0).write(other);

    assertRejected(config, "contains Raft logs, but node.json is missing");
    NodeIdentity.create(config, 6, 0).write(data);
    assertRejected(config, "was created for node 2, but the configuration specifies 1");
    NodeIdentity.create(config, 6, 0).write(other);
    assertRejected(
        config, other + ": contains Raft logs that do not belong to the data directory " + data);
  }

  private void assertRejected(NodeConfig config, String message) {
    assertThatThrownBy(() -> identityOf(config))
        .isInstanceOf(StartException.class)
        .hasMessageContaining(message);
  }

  private NodeConfig config(
      String cluster, int self, int nodeCount, int raftGroups, boolean raftGroupsGiven) {
    List<NodeEndpoint> nodes = new ArrayList<>();
    for (int id = 1; id <= nodeCount; id++) {
      nodes.add(new NodeEndpoint(new NodeId(id), "127.0.0.1", 7070 + id, 7170 + id));
    }
    return new NodeConfig(
        new NodeId(self),
        new Placement(cluster, nodes, 3, raftGroups),
        data,
        raftData,
        ApiLimits.DEFAULTS,
        ReplicaLimits.DEFAULTS,
        false,
        raftGroupsGiven,
        0);
  }

  private static NodeIdentity identityOf(NodeConfig config) throws IOException {
    return StartupCheck.store(
        config, StartupCheck.find(config), config.join(), 0, PeerDialer.PLAINTEXT);
  }
}
