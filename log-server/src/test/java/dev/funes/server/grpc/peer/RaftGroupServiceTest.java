package dev.funes.server.grpc.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CheckpointFile;
import dev.funes.replication.checkpoint.CheckpointListing;
import dev.funes.replication.node.Replica;
import dev.funes.server.grpc.transport.PeerChannels;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.server.testing.FunesCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A checkpoint read from another node. */
@Tag("cluster")
class RaftGroupServiceTest {
  private static final NodeId NODE = new NodeId(1);
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);

  @RegisterExtension
  static final FunesCluster cluster =
      FunesCluster.ofNodes(1).with(ReplicaLimits.DEFAULTS.withCheckpoints(1, 1));

  @Test
  void aCheckpointIsListedAndReadFromAnyPosition() throws IOException {
    RaftGroupId group = write();
    try (PeerChannels peers = new PeerChannels(replica()::placement, PeerDialer.PLAINTEXT)) {
      PeerCheckpoints checkpoints = new PeerCheckpoints(peers, new NodeId(9));
      await().atMost(WAIT_MAX).until(() -> checkpoints.describe(NODE, group) != null);
      CheckpointListing listing = checkpoints.describe(NODE, group);
      if (listing == null) {
        throw new AssertionError("expected a checkpoint");
      }
      assertThat(listing.files()).isNotEmpty();
      for (CheckpointFile file : listing.files()) {
        byte[] whole = read(checkpoints, group, listing.index(), file.name(), 0);
        assertThat((long) whole.length).isEqualTo(file.sizeBytes());
        CRC32C crc = new CRC32C();
        crc.update(whole);
        assertThat((int) crc.getValue()).as(file.name()).isEqualTo(file.crc32c());
        assertThat(read(checkpoints, group, listing.index(), file.name(), whole.length / 2))
            .hasSize(whole.length - whole.length / 2);
      }
    }
  }

  @Test
  void aMissingResourceIsOneClearError() throws IOException {
    RaftGroupId group = write();
    try (PeerChannels peers = new PeerChannels(replica()::placement, PeerDialer.PLAINTEXT)) {
      PeerCheckpoints checkpoints = new PeerCheckpoints(peers, new NodeId(9));
      await().atMost(WAIT_MAX).until(() -> checkpoints.describe(NODE, group) != null);
      CheckpointListing listing = checkpoints.describe(NODE, group);
      if (listing == null) {
        throw new AssertionError("expected a checkpoint");
      }
      long index = listing.index();
      assertThatThrownBy(() -> read(checkpoints, group, index, "../../node.json", 0))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("has no file ../../node.json");
      assertThatThrownBy(() -> read(checkpoints, group, index + 1_000_000, "manifest", 0))
          .hasMessageContaining("is no longer retained");
      assertThatThrownBy(() -> read(checkpoints, new RaftGroupId(999), 1, "manifest", 0))
          .hasMessageContaining("raft group 999");
      assertThat(checkpoints.describe(NODE, new RaftGroupId(999))).isNull();
      assertThatThrownBy(() -> checkpoints.describe(new NodeId(9), group))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aReplicaReportsItsAppliedIndex() throws Exception {
    RaftGroupId group = write();
    awaitFounding();
    NodeEndpoint self = replica().placement().node(NODE);
    if (self == null) {
      throw new AssertionError("expected the node");
    }
    try (RaftGroupPeers peers = new RaftGroupPeers(PeerDialer.PLAINTEXT)) {
      Callable<Long> ask = () -> peers.appliedIndex(self, group).get(30, TimeUnit.SECONDS);
      // Each call has a second, and a busy machine may need more.
      long applied = await().atMost(WAIT_MAX).ignoreExceptions().until(ask, Objects::nonNull);
      assertThat(applied).isPositive().isLessThanOrEqualTo(replica().status(group).appliedIndex());
      RaftGroupId unknown = new RaftGroupId(999);
      await()
          .atMost(WAIT_MAX)
          .untilAsserted(() ->
              assertThatThrownBy(() -> peers.appliedIndex(self, unknown).get(30, TimeUnit.SECONDS))
                  .hasMessageContaining("raft group 999 has no replica on this node"));
    }
  }

  private static byte[] read(
      PeerCheckpoints checkpoints, RaftGroupId group, long index, String name, long position)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    checkpoints.read(
        NODE,
        group,
        index,
        name,
        position,
        bytes -> {
          byte[] chunk = new byte[bytes.remaining()];
          bytes.get(chunk);
          out.writeBytes(chunk);
        });
    return out.toByteArray();
  }

  private static Replica replica() {
    return cluster.node(1).replica();
  }

  /** The metadata is complete shortly after the cluster accepts its first records. */
  private static void awaitFounding() {
    await().atMost(WAIT_MAX).until(() -> replica().view().members().founded());
  }

  /** Returns the Raft group that was written to. */
  private static RaftGroupId write() {
    ClientConfig config = ClientConfig.builder().servers(cluster.addresses()).build();
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      if (replica().view().topic("events") == null) {
        admin.createTopic("events", 1, TopicSettings.DEFAULTS);
      }
      byte[] value = "value".getBytes(UTF_8);
      for (int i = 0; i < 5; i++) {
        producer
            .send(new ProducerRecord("events", 0, value, value, List.of(), ProducerRecord.NOW))
            .join();
      }
    }
    var topic = replica().view().topic("events");
    if (topic == null) {
      throw new AssertionError("expected the topic");
    }
    return replica().placement().raftGroupOf(topic.partition(0));
  }
}
