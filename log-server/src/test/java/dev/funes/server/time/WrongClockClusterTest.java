package dev.funes.server.time;

import static dev.funes.server.time.ClockedNodes.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.funes.client.CommittedOffset;
import dev.funes.client.NodeDescription;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueSettings;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.server.TestClients;
import dev.funes.time.ClusterClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates are valid for a year, so an error of two years makes them look invalid. */
@Tag("cluster")
class WrongClockClusterTest {
  private static final Duration TWO_YEARS = ofDays(730);

  @TempDir Path directory;
  private ClockedNodes cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aLeaderWhoseClockIsWrongDeletesNothingEarly() throws IOException {
    cluster = new ClockedNodes(directory, 3, ClusterClock.HOLD);
    storeData();

    cluster.stop(1);
    cluster.setError(1, TWO_YEARS);
    cluster.start(1);
    assertThat(cluster.gauge(1, "clock.offset.seconds"))
        .isCloseTo((double) TWO_YEARS.toSeconds(), within(2.0));
    cluster.makeLeader(1);
    assertThat(cluster.admin.describeCluster().nodes())
        .flatMap(NodeDescription::warnings)
        .containsExactly(
            "the clock of node 1 is 730 days ahead; the node uses cluster time instead");
    awaitRetention();
    assertDataIsThere();

    cluster.setError(1, TWO_YEARS.negated());
    eventually().until(() -> cluster.gauge(1, "clock.offset.seconds") < 0);
    cluster.admin.createTopic("late", 1, TopicSettings.DEFAULTS);
    produce("late");
    cluster.setError(1, ZERO);
    eventually().until(() -> Math.abs(cluster.gauge(1, "clock.offset.seconds")) < 1);
    awaitRetention();
    assertThat(records("late")).isOne();
    assertThat(cluster.admin.clusterTime()).isCloseTo(Instant.now(), within(5, ChronoUnit.SECONDS));
  }

  @Test
  void whenAllClocksJumpForAWhileNothingExpiresAndNothingIsStuck() throws IOException {
    cluster = new ClockedNodes(directory, 3, ClusterClock.HOLD);
    storeData();
    cluster.admin.createTopic("short", 1, TopicSettings.DEFAULTS.withRetentionMillis(3_000));

    cluster.setAllErrors(ofDays(180));
    awaitHold(true, 3);
    cluster.stop(3);
    cluster.start(3);
    produce("short");
    cluster.makeLeader(3);
    cluster.setAllErrors(ZERO);
    awaitHold(false, 3);

    eventually().until(() -> records("short") == 0);
    assertDataIsThere();
  }

  @Test
  void aNodeThatWasOffForAMonthExpiresOldRecordsAfterTheHoldAndKeepsNewOnes() throws IOException {
    cluster = new ClockedNodes(directory, 1, ofSeconds(20));
    storeData();
    cluster.admin.createTopic("new", 1, TopicSettings.DEFAULTS);
    cluster.stop(1);

    cluster.setError(1, ofDays(31));
    cluster.start(1);
    assertThat(cluster.gauge(1, "clock.hold.seconds")).isPositive();
    produce("new");

    eventually().until(() -> records("kept") == 0);
    assertThat(cluster.gauge(1, "clock.hold.seconds")).isZero();
    assertThat(records("new")).isOne();
  }

  private void storeData() {
    cluster.admin.createTopic("kept", 1, TopicSettings.DEFAULTS);
    produce("kept");
    cluster.admin.commitOffsets(
        "readers", List.of(CommittedOffset.of(new TopicPartition("kept", 0), 1)));
    cluster.admin.queues().create("jobs", QueueSettings.DEFAULTS.withTtlMillis(3_600_000));
    produce("jobs");
  }

  private void assertDataIsThere() {
    assertThat(records("kept")).isOne();
    assertThat(cluster.admin.committedOffsets("readers")).hasSize(1);
    try (QueueConsumer consumer = QueueConsumer.open(cluster.client, "jobs")) {
      assertThat(consumer.receive(ofSeconds(60))).isPresent();
    }
  }

  /** Waits until the leader has enforced retention, by watching it delete what is due. */
  private void awaitRetention() {
    String name = "due-" + UUID.randomUUID();
    cluster.admin.createTopic(name, 1, TopicSettings.DEFAULTS.withRetentionMillis(2_000));
    produce(name);
    eventually().until(() -> records(name) == 0);
  }

  private void awaitHold(boolean isHeld, int nodes) {
    for (int id = 1; id <= nodes; id++) {
      int node = id;
      eventually().until(() -> (cluster.gauge(node, "clock.hold.seconds") > 0) == isHeld);
    }
  }

  private void produce(String topic) {
    try (Producer producer = Producer.open(cluster.client)) {
      producer.send(ProducerRecord.of(topic, null, "value".getBytes(UTF_8))).join();
    }
  }

  private int records(String topic) {
    return TestClients.consume(cluster.client, List.of(new TopicPartition(topic, 0))).size();
  }
}
