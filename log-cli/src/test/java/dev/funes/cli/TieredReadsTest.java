package dev.funes.cli;

import static dev.funes.cli.TieredTopic.PATIENCE;
import static dev.funes.cli.TieredTopic.numbers;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.io.Directories;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every way to read gets the records that are only in the object store. */
@Tag("cluster")
class TieredReadsTest {
  private static final Path STORE =
      Path.of("target", "store-" + UUID.randomUUID()).toAbsolutePath();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withListener("http")
          .withObjectStore(new StoreSettings.Directory(STORE));

  private static TieredTopic topic;

  private final Cli cli = new Cli(CLUSTER.addresses());

  /** Records 10 to 19 are aborted, and a marker follows them. */
  @BeforeAll
  static void fill() throws IOException {
    Files.createDirectories(STORE);
    topic = new TieredTopic(CLUSTER.addresses(), "events").create().produce(0, 10);
    try (TransactionalProducer producer = TransactionalProducer.open(topic.config(), "aborter")) {
      Transaction transaction = producer.begin();
      IntStream.range(10, 20)
          .forEach(number -> transaction.send(topic.record(number), (_, _) -> {}));
      transaction.flush();
      transaction.abort();
    }
    topic.produce(20, 240).awaitOffloaded(150);
  }

  @AfterAll
  static void deleteStore() throws IOException {
    CLUSTER.stop(1);
    Directories.deleteTree(STORE);
  }

  @Test
  void consumeAndReplay() {
    assertThat(topic.keys("consume", "events", "-o", "start", "-e")).isEqualTo(committed());
    assertThat(topic.keys("replay", "events")).isEqualTo(committed());
    assertThat(
            topic.keys(
                "replay",
                "events",
                "--from",
                "@1970-01-01T00:00:12Z",
                "--to",
                "@1970-01-01T00:01:40Z"))
        .isEqualTo(numbers(20, 100));
    assertThat(topic.keys("replay", "events", "--key", "77")).containsExactly("77");
    assertThat(topic.keys("get", "events", "77")).containsExactly("77");
  }

  @Test
  void aQueue() {
    cli.run("queue", "create", "jobs", "--topic", "events").succeeded();
    assertThat(topic.keys("queue", "consume", "jobs", "-n", "230")).isEqualTo(committed());
  }

  @Test
  void traceAndPeek() {
    cli.run("queue", "create", "idle", "--topic", "events").succeeded();

    assertThat(cli.run("trace", "events", "--key", "77").succeeded().text())
        .contains("queue idle: waiting");
    assertThat(cli.run("trace", "events", "--key", "12").succeeded().text())
        .contains("transaction: aborted");
    assertThat(cli.run("queue", "peek", "idle", "-n", "999", "-f", "json").succeeded().lines())
        .hasSameSizeAs(committed());
  }

  @Test
  void aQueueWithPriorities() {
    cli.run("queue", "create", "ranked", "--topic", "events", "--max-priority", "1").succeeded();

    // Deliveries may start while the queue still scans the backlog, so the priorities can mix.
    var byPriority = partitioningBy((String key) -> Integer.parseInt(key) % 2 == 1);
    assertThat(topic.keys("queue", "consume", "ranked", "-n", "230").stream().collect(byPriority))
        .isEqualTo(committed().stream().collect(byPriority));
  }

  @Test
  void lagIsEstimatedFromTheListOfSegments() {
    cli.run("offsets", "commit", "late", "events/0=1").succeeded();
    assertThat(cli.run("group", "describe", "late", "-f", "json").succeeded().text())
        .containsPattern("\"lagRecords\": ?2[34]\\d")
        .containsPattern("\"lagMillis\": ?[1-9]");
  }

  @Test
  void kafka() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", CLUSTER.addresses("kafka"), "isolation.level", "read_committed");
    var partition = new org.apache.kafka.common.TopicPartition("events", 0);
    List<String> keys = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      assertThat(consumer.offsetsForTimes(Map.of(partition, 60_000L)).get(partition).timestamp())
          .isEqualTo(60_000);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            return keys.size() >= 230;
          });
    }
    assertThat(keys).isEqualTo(committed());
  }

  @Test
  void kafkaListsTheBoundsOfBothTiers() throws Exception {
    try (var kafka = new MirrorSide(CLUSTER.addresses("kafka"))) {
      // In this order, because uploads may continue.
      long local = kafka.offset("events", OffsetSpec.earliestLocal());
      long tiered = kafka.offset("events", OffsetSpec.latestTiered());
      long pending = kafka.offset("events", OffsetSpec.earliestPendingUpload());

      assertThat(kafka.offset("events", OffsetSpec.earliest())).isZero();
      assertThat(List.of(150L, local, tiered + 1, pending, 241L)).isSorted();
    }
  }

  @Test
  void http() throws Exception {
    assertThat(get("/api/v1/topics/events/records?from=100&limit=1&truncate=5"))
        .contains("\"offset\":100,");
    assertThat(get("/api/v1/topics/events/partitions"))
        .contains("\"startOffset\":0,")
        .containsPattern("\"remoteBytes\":[1-9]");
    assertThat(get("/metrics"))
        .containsPattern("funes_tier_uploaded_bytes_total [1-9]")
        .containsPattern("funes_tier_remote_bytes [1-9]");
  }

  @Test
  void describeShowsBothTiers() {
    assertThat(cli.run("topic", "describe", "events").succeeded().text())
        .contains("local-retention 0", "LOCAL START", "REMOTE SIZE");
    assertThat(cli.run("topic", "describe", "events", "-f", "json").succeeded().text())
        .containsPattern("\"localRetentionMillis\": ?0")
        .containsPattern("\"localStartOffset\": ?[1-9]");
  }

  @Test
  void compactionIsRejected() {
    assertThat(cli.run("topic", "create", "both", "--compact", "--local-retention", "1h").err())
        .contains("a compacted topic cannot have a local retention");
    assertThat(cli.run("topic", "alter", "events", "--config", "cleanup.policy=compact").err())
        .contains("a compacted topic cannot have a local retention");
    assertThat(
            cli.run("topic", "alter", "events", "--compact", "--local-retention", "forever").err())
        .contains("while it has segments in the object store");
  }

  private static List<String> committed() {
    return Stream.concat(numbers(0, 10).stream(), numbers(20, 240).stream()).toList();
  }

  private static String get(String path) throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://" + CLUSTER.address("http", 1) + path);
      return client
          .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }
}
