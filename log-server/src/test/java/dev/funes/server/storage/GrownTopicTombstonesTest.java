package dev.funes.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With four nodes, some of the topic's partitions have no replica on a compacting leader. */
@Tag("slow")
class GrownTopicTombstonesTest {
  private static final String TOPIC = "prices";
  private static final int PARTITIONS = 6;

  /** Its hash selects the last partition, so a lookup knows that the tombstone there is newer. */
  private static final String MOVED = "plums";

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(4).withSecurity();

  @Test
  void aTombstoneStaysWhileAnotherPartitionHasAValueOfItsKey() {
    try (Admin admin = Admin.open(config());
        Producer producer = Producer.open(config())) {
      admin.createTopic(
          TOPIC,
          1,
          TopicSettings.DEFAULTS.withSegmentMillis(1_000),
          CleanupSettings.of(CleanupPolicy.COMPACT)
              .withMinDirtyRatio(0)
              .withTombstoneRetentionMillis(0));
      send(producer, 0, MOVED, new byte[1]);
      admin.addPartitions(TOPIC, PARTITIONS);
    }
    for (int node = 1; node <= 4; node++) {
      CLUSTER.stop(node);
      CLUSTER.restart(node);
    }

    try (Admin admin = Admin.open(config());
        Producer producer = Producer.open(config())) {
      for (int partition = 1; partition < PARTITIONS; partition++) {
        send(producer, partition, MOVED, null);
      }
      expireOtherTombstones(producer, "first");
      assertThat(keys()).hasSize(PARTITIONS).containsOnly(MOVED);
      assertThat(admin.get(TOPIC, MOVED.getBytes(UTF_8))).isEmpty();

      send(producer, 0, MOVED, null);
      await().atMost(Duration.ofMinutes(2)).until(() -> keys().size() < PARTITIONS);
      expireOtherTombstones(producer, "second");
      assertThat(keys()).isEmpty();
    }
  }

  @Test
  void aMirrorOfSeveralPartitionsCountsAsGrown() {
    try (Admin admin = Admin.open(config())) {
      admin.mirrors().create("copy", "source", "id", List.of(0L, 0L));
    }

    assertThat(CLUSTER.node(1).replica().syncedView().join().topic("copy").mayHaveGrown()).isTrue();
  }

  private static void expireOtherTombstones(Producer producer, String prefix) {
    for (int partition = 1; partition < PARTITIONS; partition++) {
      send(producer, partition, prefix + partition, new byte[1]);
      send(producer, partition, prefix + partition, null);
    }
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(keys()).noneMatch(key -> key.startsWith(prefix)));
  }

  private static void send(Producer producer, int partition, String key, byte[] value) {
    producer
        .send(
            new ProducerRecord(
                TOPIC, partition, key.getBytes(UTF_8), value, List.of(), ProducerRecord.NOW))
        .join();
  }

  private static List<String> keys() {
    var partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    return TestClients.consume(config(), partitions).stream()
        .map(each -> new String(each.record().key(), UTF_8))
        .toList();
  }

  private static ClientConfig config() {
    return ClientConfig.builder()
        .servers(CLUSTER.addresses())
        .tls(CLUSTER.caFile())
        .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"))
        .build();
  }
}
