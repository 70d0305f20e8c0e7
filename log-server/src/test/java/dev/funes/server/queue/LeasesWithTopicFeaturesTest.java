package dev.funes.server.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.LogPosition;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Schema;
import dev.funes.client.SchemaType;
import dev.funes.client.TopicSettings;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Leases in the entry of their append, on topics that use other features. */
@Tag("cluster")
class LeasesWithTopicFeaturesTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(90);
  private static final Path STORE =
      Path.of("target", "store-" + UUID.randomUUID()).toAbsolutePath();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withObjectStore(new StoreSettings.Directory(STORE));

  private static Admin admin;
  private static Producer producer;

  @BeforeAll
  static void connect() throws IOException {
    Files.createDirectories(STORE);
    admin = Admin.open(TestClients.config(CLUSTER.addresses()));
    producer = Producer.open(TestClients.config(CLUSTER.addresses()));
  }

  @AfterAll
  static void disconnect() {
    producer.close();
    admin.close();
  }

  @Test
  void aRecordThatTheSchemaRejectsIsNotDelivered() {
    admin.schemas().register("numbers", Schema.of(SchemaType.JSON, "{\"type\": \"number\"}"));
    var lease =
        create("checked", Map.of("schema.subject", "numbers", "schema.mode", "plain"))
            .waitingLease();

    assertThatThrownBy(() -> send("checked", "true")).hasCauseInstanceOf(FunesException.class);
    send("checked", "7");

    assertThat(QueueOnLeader.describe(lease.join())).containsExactly("0:7");
  }

  @Test
  void deliveryContinuesAfterCompactionOffloadingTrimmingAndGrowth() {
    Map<String, QueueOnLeader> queues =
        Map.of(
            "compacted",
                create("compacted", Map.of("cleanup.policy", "compact", "segment.ms", "1000")),
            "tiered", create("tiered", Map.of("local.retention.ms", "1", "segment.ms", "1000")),
            "trimmed", create("trimmed", Map.of()),
            "grown", create("grown", Map.of()));
    queues.forEach((name, queue) -> deliver(name, queue, 0));

    admin.trimTopic("trimmed", new LogPosition.End(), false);
    admin.addPartitions("grown", 4);
    await().atMost(WAIT_MAX).until(() -> queues.get("compacted").log().lastGeneration() > 0);
    await().atMost(WAIT_MAX).until(() -> queues.get("tiered").log().localStartOffset() > 0);

    queues.forEach((name, queue) -> deliver(name, queue, 3));
  }

  private static void deliver(String name, QueueOnLeader queue, int from) {
    for (int offset = from; offset < from + 3; offset++) {
      var lease = queue.waitingLease();
      send(name, name + offset);
      assertThat(QueueOnLeader.describe(lease.join()))
          .containsExactly(offset + ":" + name + offset);
    }
  }

  private static void send(String topic, String value) {
    producer
        .send(
            new ProducerRecord(
                topic, 0, new byte[] {1}, value.getBytes(UTF_8), List.of(), ProducerRecord.NOW))
        .join();
  }

  private static QueueOnLeader create(String name, Map<String, String> configs) {
    admin.createTopic(name, 1, TopicSettings.DEFAULTS);
    if (!configs.isEmpty()) {
      admin.alterTopicConfigs(name, configs, List.of(), /* allowDataLoss= */ true);
    }
    admin.queues().create(NewQueue.named(name + "-jobs").withTopic(name));
    return new QueueOnLeader(CLUSTER.nodes(), name + "-jobs");
  }
}
