package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Activity;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.GroupActivity;
import dev.funes.client.NodeActivity;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicActivity;
import dev.funes.client.TopicLag;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Traffic, lag and {@code funes top} on three nodes. The last test kills one. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
final class ActivityTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .withListener("kafka")
          .withListener("http")
          .withInitialRebalanceDelayMillis(0);

  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final int PARTITIONS = 3;
  private static final int RECORDS = 30;

  /** Makes each partition large enough to be sent to a Kafka client as a file region. */
  private static final int VALUE_BYTES = 40_000;

  private static final long AGE_MILLIS = Duration.ofHours(1).toMillis();

  @BeforeAll
  static void produceAndCommit() {
    ClientConfig config = config(CLUSTER.addresses());
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      admin.createTopic("orders", PARTITIONS, TopicSettings.DEFAULTS);
      Random random = new Random(1);
      long timestamp = System.currentTimeMillis() - AGE_MILLIS;
      for (int i = 0; i < RECORDS; i++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        var _ =
            producer.send(
                new ProducerRecord("orders", i % PARTITIONS, null, value, List.of(), timestamp));
      }
      producer.flush();
      admin.commitOffsets(
          "billing",
          IntStream.range(0, PARTITIONS)
              .mapToObj(i -> CommittedOffset.of(new TopicPartition("orders", i), 4))
              .toList());
    }
  }

  @Test
  @Order(1)
  void countsAKafkaConsumerAndReportsItsGroup() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            CLUSTER.addresses("kafka"),
            "group.id",
            "classic",
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            100);
    try (var consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        Admin admin = Admin.open(config(CLUSTER.addresses()))) {
      consumer.subscribe(List.of("orders"));
      AtomicInteger read = new AtomicInteger();
      // The consumer keeps polling, so that it rejoins and commits again if its coordinator moves.
      eventually(() -> {
        assertThat(read.addAndGet(consumer.poll(Duration.ofMillis(100)).count()))
            .isGreaterThanOrEqualTo(RECORDS);
        assertThat(admin.activity().latest().groups())
            .anyMatch(group ->
                group.group().equals("classic")
                    && group.memberCount() == 1
                    && lag(group).equals(List.of(0L)));
      });
    }

    // A client may discard a response and fetch it again.
    double fetched = sum("funes_fetched_records_total{listener=\"kafka\",topic=\"orders\"}");
    assertThat(fetched).isGreaterThanOrEqualTo(RECORDS);
    assertThat(sum("funes_fetched_bytes_total{listener=\"kafka\",topic=\"orders\"}") / fetched)
        .isBetween((double) VALUE_BYTES, VALUE_BYTES * 1.01);
  }

  @Test
  @Order(2)
  void aForwardedAppendCountsOnlyWhereTheClientIsConnected() {
    try (Admin admin = Admin.open(config(CLUSTER.addresses()))) {
      admin.createTopic("posted", PARTITIONS, TopicSettings.DEFAULTS);
    }
    for (int partition = 0; partition < PARTITIONS; partition++) {
      HttpRequest.Builder post =
          request(1, "/api/v1/topics/posted/records?partition=" + partition)
              .header("Content-Type", "text/plain")
              .POST(HttpRequest.BodyPublishers.ofString("a"));
      eventually(() -> assertThat(send(post).statusCode()).isLessThan(300));
    }

    assertThat(sum("funes_produced_records_total{listener=\"http\",topic=\"posted\"}"))
        .isEqualTo(PARTITIONS);
    assertThat(sum("funes_produced_records_total{listener=\"grpc\",topic=\"posted\"}")).isZero();
  }

  @Test
  @Order(3)
  void everyNodeReportsTheWholeCluster() {
    for (int node = 1; node <= 3; node++) {
      try (Admin admin = Admin.open(config(CLUSTER.address(node)))) {
        eventually(() -> assertComplete(admin.activity().latest(), 3));
      }
    }
    eventually(() ->
        assertThat(sum("funes_group_lag_records{group=\"billing\",topic=\"orders\"}"))
            .isEqualTo(18));
    eventually(() ->
        assertThat(sum("funes_topic_size_bytes{topic=\"orders\"}"))
            .isGreaterThan(3.0 * RECORDS * VALUE_BYTES));
  }

  @Test
  @Order(4)
  void topPrintsOneSnapshotWithoutATerminal() {
    Cli cli = new Cli(CLUSTER.addresses());

    eventually(() ->
        assertThat(cli.run("top", "--once").succeeded().text())
            .contains("nodes up: 3 of 3")
            .containsPattern("(?m)^orders +3 +30 +1\\.1 MiB ")
            .containsPattern("(?m)^billing +empty +0 +18 +\\d+ min ")
            .doesNotContain("\u001b"));
    eventually(() ->
        assertThat(cli.run("top", "-f", "json").succeeded().text())
            .contains(
                "{\"group\":\"billing\",\"state\":\"empty\",\"members\":0,\"topics\":[{\"topic\":\"orders\",\"lagRecords\":18,"));
  }

  @Test
  @Order(5)
  void rejectsTheHistoryOfWhatCannotExist() {
    try (Admin admin = Admin.open(config(CLUSTER.addresses()))) {
      assertThatThrownBy(() -> admin.activity().topicHistory("missing", 0))
          .hasMessageContaining("missing");
      assertThatThrownBy(() -> admin.activity().nodeHistory(-1, 0))
          .hasMessageContaining("node -1 is not in the cluster");
      assertThatThrownBy(() -> admin.activity().groupHistory("", 0))
          .hasMessageContaining("group must not be empty");
    }
  }

  @Test
  @Order(6)
  void aDeadNodeIsUnknownAndTheLagNeverDips() {
    long settledMillis = System.currentTimeMillis();
    CLUSTER.kill(3);

    try (Admin admin = Admin.open(config(CLUSTER.address(1)))) {
      eventually(() -> assertComplete(admin.activity().latest(), 2));
      assertThat(admin.activity().nodeHistory(3, 0).series("producedRecords").getLast()).isNaN();
      assertThat(
              admin.activity().groupHistory("billing", settledMillis).series("lagRecords").stream()
                  .filter(lag -> !lag.isNaN())
                  .toList())
          .allMatch(lag -> lag == 18);
    }
  }

  private static void assertComplete(Activity activity, int reachable) {
    List<NodeActivity> nodes = activity.nodes();
    assertThat(nodes).hasSize(3).filteredOn(NodeActivity::isReachable).hasSize(reachable);
    assertThat(nodes.stream().mapToInt(NodeActivity::ledPartitions).sum())
        .isEqualTo(activity.topics().stream().mapToInt(TopicActivity::partitionCount).sum());
    assertThat(activity.topics().getFirst().recordCount()).isEqualTo(RECORDS);
    assertThat(activity.groups()).isNotEmpty();
    GroupActivity billing = activity.groups().getFirst();
    assertThat(lag(billing)).containsExactly(18L);
    assertThat(billing.topics().getFirst().lagMillis()).isGreaterThanOrEqualTo(AGE_MILLIS);
  }

  private static List<Long> lag(GroupActivity group) {
    return group.topics().stream().map(TopicLag::lagRecords).toList();
  }

  private static double sum(String series) {
    return IntStream.rangeClosed(1, 3)
        .boxed()
        .flatMap(node -> send(request(node, "/metrics")).body().lines())
        .filter(line -> line.startsWith(series))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .sum();
  }

  private static HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + CLUSTER.address("http", node) + path));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(assertion);
  }

  private static ClientConfig config(String servers) {
    return ClientConfig.builder().servers(servers).requestTimeout(PATIENCE).build();
  }
}
