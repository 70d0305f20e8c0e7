package dev.funes.large;

import static dev.funes.large.Payloads.MIB;
import static dev.funes.large.Payloads.digest;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.record.RecordBatch;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The log's own features with large records, on three nodes. */
@Tag("slow")
@Timeout(300)
class LargeRecordsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir static Path store;
  private static FunesCluster cluster;
  private static ClientConfig config;
  private static Admin admin;

  @BeforeAll
  static void start() {
    cluster =
        FunesCluster.ofNodes(3)
            .withListener("kafka")
            .withObjectStore(new StoreSettings.Directory(store));
    cluster.beforeAll(null);
    config = ClientConfig.builder().servers(cluster.addresses()).build();
    admin = Admin.open(config);
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.afterAll(null);
  }

  @Test
  void aNodeThatWasDownServesTheRecordsAndAFilterSeesThem() throws Exception {
    create("plain", Map.of());
    cluster.kill(3);
    send("plain", "a", 32 * MIB);
    send("plain", "b", 5 * MIB);
    cluster.restart(3);
    send("plain", "a", 1);
    cluster.awaitPreferredLeaders();

    assertThat(read("plain", null, LargeRecordsTest::describe))
        .containsExactly("a " + digest(32 * MIB), "b " + digest(5 * MIB), "a " + digest(1));
    assertThat(read("plain", "key == 'a'", ConsumedRecord::offset)).containsExactly(0L, 2L);
    var partition = cluster.node(1).replica().view().topic("plain").partition(0);
    await()
        .atMost(PATIENCE)
        .until(() ->
            cluster.nodes().stream()
                    .map(node -> node.replica().log(partition).digest())
                    .distinct()
                    .count()
                == 1);
  }

  @Test
  void aRecordAboveALimitFailsAloneAndNamesTheLimit() throws Exception {
    create("limited", Map.of("max.message.bytes", "" + 6 * MIB));
    try (Producer producer = Producer.open(config)) {
      var before = producer.send(ProducerRecord.of("limited", null, Payloads.of(5 * MIB)));
      var large = producer.send(ProducerRecord.of("limited", null, Payloads.of(6 * MIB)));
      var after = producer.send(ProducerRecord.of("limited", null, Payloads.of(1)));

      assertThatThrownBy(large::get).hasMessageContaining("6291456 (max.message.bytes)");
      assertThat(List.of(before.get().offset(), after.get().offset())).containsExactly(0L, 1L);
    }
    assertThatThrownBy(() -> send("limited", "k", RecordBatch.BYTES_MAX - 30))
        .hasMessageContaining("the limit is " + RecordBatch.BYTES_MAX);
  }

  @Test
  void aRecordThatOutlastsTheRequestTimeoutIsAcknowledged() throws Exception {
    create("slowed", Map.of());
    ClientConfig impatient = config.toBuilder().requestTimeout(Duration.ofSeconds(2)).build();
    try (Producer large = Producer.open(impatient)) {
      large.send(ProducerRecord.of("slowed", new byte[] {'b'}, new byte[1])).get();
      var partition = cluster.node(1).replica().view().topic("slowed").partition(0);
      var group = cluster.node(1).replica().placement().raftGroupOf(partition);
      var batchers =
          Stream.of(1, 2, 3)
              .map(node -> cluster.node(node).replica().dataGroup(group).batcher())
              .toList();
      batchers.forEach(batcher -> batcher.pause());
      var sent = large.send(ProducerRecord.of("slowed", new byte[] {'a'}, Payloads.of(32 * MIB)));
      try {
        await()
            .atMost(PATIENCE)
            .during(Duration.ofSeconds(3))
            .until(() -> batchers.stream().anyMatch(batcher -> batcher.pendingBytes() > 31 * MIB));
      } finally {
        batchers.forEach(batcher -> batcher.resume());
      }
      sent.get();

      assertThat(read("slowed", "key == 'a'", ConsumedRecord::offset))
          .containsExactly(sent.get().offset());
    }
  }

  @Test
  void compactionKeepsTheLastValueOfEachKey() throws Exception {
    create(
        "compacted",
        Map.of(
            "cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0"));
    send("compacted", "a", 17 * MIB);
    send("compacted", "b", 18 * MIB);
    send("compacted", "a", 19 * MIB);

    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(read("compacted", null, LargeRecordsTest::describe))
                .containsExactly("b " + digest(18 * MIB), "a " + digest(19 * MIB)));
  }

  @Test
  void aTieredRecordIsReadFromTheStoreAndBackedUp() throws Exception {
    create("tiered", Map.of("remote.storage.enable", "true", "local.retention.bytes", "" + MIB));
    send("tiered", "a", 32 * MIB);
    send("tiered", "b", 2 * MIB);
    send("tiered", "c", 1);
    var partition = cluster.node(1).replica().view().topic("tiered").partition(0);
    await()
        .atMost(PATIENCE)
        .until(() ->
            cluster.nodes().stream()
                .map(node -> node.replica().log(partition))
                .allMatch(log -> log != null && log.localStartOffset() > 0));

    assertThat(read("tiered", null, LargeRecordsTest::describe))
        .containsExactly("a " + digest(32 * MIB), "b " + digest(2 * MIB), "c " + digest(1));
    String backup = admin.startBackup(false, 0).id();
    await().atMost(PATIENCE).until(() -> !admin.describeBackup(backup).isRunning());
    assertThat(admin.describeBackup(backup).problem()).isNull();
  }

  @Test
  void aBatchThatExpandsALotIsReadInSteps() {
    create("expanding", Map.of());
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.addresses("kafka"),
            "compression.type",
            "zstd",
            "batch.size",
            100 * MIB,
            "buffer.memory",
            200 * MIB,
            "linger.ms",
            60_000);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < 800; i++) {
        var _ =
            producer.send(
                new org.apache.kafka.clients.producer.ProducerRecord<>(
                    "expanding", new byte[100_000]));
      }
    }

    assertThat(read("expanding", null, ConsumedRecord::offset))
        .hasSize(800)
        .isSorted()
        .doesNotHaveDuplicates();
  }

  private static void create(String topic, Map<String, String> configs) {
    admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
    if (!configs.isEmpty()) {
      admin.alterTopicConfigs(topic, configs, List.of(), /* allowDataLoss= */ true);
    }
  }

  private static void send(String topic, String key, int bytes) throws Exception {
    try (Producer producer = Producer.open(config)) {
      producer.send(ProducerRecord.of(topic, key.getBytes(UTF_8), Payloads.of(bytes))).get();
    }
  }

  private static <T> List<T> read(String topic, String filter, Function<ConsumedRecord, T> map) {
    List<T> read = new ArrayList<>();
    try (Consumer consumer = Consumer.open(config, null)) {
      if (filter != null) {
        consumer.filter(filter);
      }
      consumer.assign(consumer.partitions(topic));
      consumer.stopAtEnd();
      while (!consumer.atEnd()) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(map.apply(record)));
      }
    }
    return read;
  }

  private static String describe(ConsumedRecord record) {
    return new String(record.record().key(), UTF_8) + " " + digest(record.record().value());
  }
}
