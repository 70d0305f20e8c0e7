package dev.funes.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.ReadStoredBatchesRequest;
import dev.funes.proto.v1.ScrubServiceGrpc;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.scrub.ScrubStatus;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.LiveDirectory;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The replicas of a partition that the real compactor rewrites stay equal byte for byte. */
@Tag("slow")
class CompactedReplicasTest {
  private static final String TOPIC = "prices";
  private static final int KEYS = 20;
  private static final int AWAY = 3;
  private static final String PADDING = "x".repeat(20_000);

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .with(
              ReplicaLimits.DEFAULTS
                  .withDirectAppends(1)
                  .withCheckpoints(1 << 20, 300)
                  .withCatchUp(1, 1, 1L << 30));

  @Test
  void afterDowntimeCorruptionAndACrash() throws IOException {
    try (Admin admin = Admin.open(TestClients.config(CLUSTER.addresses()))) {
      admin.createTopic(
          TOPIC,
          1,
          TopicSettings.DEFAULTS.withSegmentBytes(1 << 20).withSegmentMillis(1_000),
          CleanupSettings.of(CleanupPolicy.COMPACT).withMinDirtyRatio(0));
    }
    write(0, 1);
    awaitEqualReplicas();

    CLUSTER.kill(AWAY);
    write(1, 6);
    eventually(() -> {
      for (int node = 1; node < AWAY; node++) {
        assertCompacted(node, 6);
        assertThat(files(node)).as("old files").hasSize(log(node).segmentCount());
      }
    });
    CLUSTER.restart(AWAY);
    awaitEqualReplicas();

    ScrubStatus before = scrubStatus();
    Path rewritten = newestRewrittenFile();
    corrupt(rewritten);
    CLUSTER.node(AWAY).replica().scrubber().startNow();
    eventually(
        () -> assertThat(scrubStatus().repairedBatches()).isGreaterThan(before.repairedBatches()));
    awaitEqualReplicas();

    assertRejectsRepairOfAnotherGeneration();

    // The restart finds the corruption, so the replica rejoins and catches up from nothing.
    Path quarantine = CLUSTER.node(AWAY).config().data().resolve("set-aside");
    CLUSTER.stop(AWAY);
    corrupt(rewritten);
    CLUSTER.restart(AWAY);
    awaitEqualReplicas();
    assertThat(quarantine).isNotEmptyDirectory();

    write(6, 8);
    CLUSTER.kill(AWAY);
    CLUSTER.restart(AWAY);
    eventually(() -> assertCompacted(AWAY, 8));
    awaitEqualReplicas();
    assertThat(TestClients.consume(CLUSTER.address(AWAY), List.of(new TopicPartition(TOPIC, 0))))
        .map(TestClients::value)
        .hasSize(KEYS)
        .containsOnly(7 + PADDING);
  }

  /** Writes every key once in each round. */
  private static void write(int firstRound, int endRound) {
    try (Producer producer = Producer.open(TestClients.config(CLUSTER.addresses()))) {
      IntStream.range(firstRound * KEYS, endRound * KEYS)
          .mapToObj(i -> {
            byte[] key = ("key " + i % KEYS).getBytes(UTF_8);
            byte[] value = (i / KEYS + PADDING).getBytes(UTF_8);
            return producer.send(
                new ProducerRecord(TOPIC, 0, key, value, List.of(), ProducerRecord.NOW));
          })
          .toList()
          .forEach(sent -> sent.join());
    }
  }

  private static void assertRejectsRepairOfAnotherGeneration() {
    ReadStoredBatchesRequest asAppended =
        ReadStoredBatchesRequest.newBuilder().setTopicId(partition(1).topicId()).build();
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(CLUSTER.address(1)).usePlaintext().build();
    try {
      assertThatThrownBy(
              () -> ScrubServiceGrpc.newBlockingStub(channel).readStoredBatches(asAppended))
          .hasMessageContaining("the segment has generation");
    } finally {
      channel.shutdownNow();
    }
  }

  private static Path newestRewrittenFile() throws IOException {
    return files(AWAY).stream()
        .filter(each -> each.toString().endsWith("." + log(AWAY).lastGeneration() + ".log"))
        .findFirst()
        .orElseThrow();
  }

  /** Changes the leader epoch of the first batch, which a read and a restart both verify. */
  private static void corrupt(Path file) throws IOException {
    try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
      access.seek(12);
      access.write(0x5a);
    }
  }

  private static void assertCompacted(int node, int rounds) {
    PartitionLog log = log(node);
    assertThat(log.endOffset()).isEqualTo((long) rounds * KEYS);
    assertThat(log.recordsBetween(0, log.endOffset())).hasValue(KEYS);
    assertThat(CLUSTER.node(node).replica().compactor().progress(partition(node)).cleanOffset())
        .as("no further swap follows")
        .isEqualTo(log.endOffset());
  }

  private static void awaitEqualReplicas() {
    eventually(() -> {
      for (int node = 2; node <= 3; node++) {
        assertThat(log(node).endOffset()).isEqualTo(log(1).endOffset());
        assertThat(log(node).digest()).isEqualTo(log(1).digest());
      }
      assertThat(scrubStatus().damagedSegments()).isZero();
    });
  }

  /** A log is closed while a copied checkpoint replaces it. */
  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(assertion);
  }

  private static ScrubStatus scrubStatus() {
    return CLUSTER.node(AWAY).replica().scrubber().status();
  }

  private static PartitionLog log(int node) {
    return Objects.requireNonNull(CLUSTER.node(node).replica().log(partition(node)));
  }

  private static PartitionId partition(int node) {
    Topic topic = Objects.requireNonNull(CLUSTER.node(node).replica().view().topic(TOPIC));
    return new PartitionId(topic.topicId(), 0);
  }

  private static List<Path> files(int node) throws IOException {
    try (Stream<Path> all =
        LiveDirectory.walk(CLUSTER.node(node).config().data().resolve("groups"))) {
      return all.filter(file -> file.toString().matches(".*/" + TOPIC + "-0\\.\\d+/.*\\.log"))
          .toList();
    }
  }
}
