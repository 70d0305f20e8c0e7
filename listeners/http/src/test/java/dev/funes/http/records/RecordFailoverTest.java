package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses the record routes of three nodes, each of which leads only some partitions. */
@Timeout(180)
@Tag("slow")
class RecordFailoverTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("http");

  private static final int PARTITIONS = 6;

  private final List<String> acknowledged = new ArrayList<>();
  private int sent;

  @Test
  void anyNodeServesRecordsAndATailSurvivesTheLossOfALeader() {
    TestTopic topic = new TestTopic(TestHttp.of(CLUSTER, 1), "orders").create(PARTITIONS);
    int victim = leaderOfFirstPartition(topic);
    TestTopic survivor = topic.with(TestHttp.of(CLUSTER, victim % 3 + 1));
    TestTopic other = topic.with(TestHttp.of(CLUSTER, (victim + 1) % 3 + 1));
    List<String> tailed = new ArrayList<>();
    String lastId;
    try (TestTail tail = survivor.tail("");
        TestTail doomed = topic.with(TestHttp.of(CLUSTER, victim)).tail("")) {
      for (int node = 1; node <= 3; node++) {
        produceToEachPartition(topic.with(TestHttp.of(CLUSTER, node)));
      }
      String first = doomed.nextValue();
      lastId = doomed.lastId();

      CLUSTER.kill(victim);
      produceToEachPartition(survivor);
      produceToEachPartition(other);

      List<String> stored = other.values("limit=7");
      assertThat(stored).doesNotHaveDuplicates().containsAll(acknowledged);
      stored.forEach(_ -> tailed.add(tail.nextValue()));
      assertThat(tailed).containsExactlyInAnyOrderElementsOf(stored);

      List<String> resumed = new ArrayList<>(List.of(first));
      try (TestTail rest = other.tail("cursor=" + lastId)) {
        stored.stream().skip(1).forEach(_ -> resumed.add(rest.nextValue()));
      }
      assertThat(resumed).containsExactlyInAnyOrderElementsOf(stored);
    } finally {
      CLUSTER.restart(victim);
    }
  }

  @Test
  void aKeyGoesToTheSamePartitionAsWithTheJavaClient() {
    TestTopic topic = new TestTopic(TestHttp.of(CLUSTER, 2), "keyed").create(PARTITIONS);
    try (Producer producer =
        Producer.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      for (String key : List.of("anna", "ben", "zoë", "")) {
        RecordPosition java =
            producer.send(ProducerRecord.of("keyed", NewRecord.utf8(key), null)).join();
        String query = "key=" + URLEncoder.encode(key, StandardCharsets.UTF_8);
        JsonNode written = untilAcknowledged(() -> topic.produce(query, "")).get("records").get(0);

        assertThat(written.get("partition").asInt()).isEqualTo(java.partition());
        assertThat(written.get("offset").asLong()).isGreaterThan(java.offset());
      }
    }
  }

  /** A value is sent again only after 503, so any duplicate is the fault of a node. */
  private void produceToEachPartition(TestTopic topic) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      String query = "partition=" + partition;
      untilAcknowledged(() -> topic.produce(query, "order-" + ++sent));
      acknowledged.add("order-" + sent);
    }
  }

  private static JsonNode untilAcknowledged(Supplier<TestHttp.Reply> request) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(request::get, reply -> reply.status() != 504)
        .ok();
  }

  private static int leaderOfFirstPartition(TestTopic topic) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> topic.http().get(topic.path() + "/partitions").json().findPath("leader").asInt(),
            leader -> leader > 0);
  }
}
