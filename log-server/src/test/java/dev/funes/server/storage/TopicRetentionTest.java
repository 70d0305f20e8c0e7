package dev.funes.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.record.Compression;
import dev.funes.server.FunesNode;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Retention on every replica, with default segment settings and default node limits. */
@Tag("cluster")
class TopicRetentionTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  @Test
  void emptiesAnIdleTopic() {
    create("idle", TopicSettings.DEFAULTS.withRetentionMillis(1_000));

    TestClients.produce(CLUSTER.addresses(), "idle", 0, Collections.nCopies(100, "a"));

    await()
        .atMost(WAIT_MAX)
        .until(() -> logs("idle").stream().allMatch(log -> log.logStartOffset() == 100));
    assertThat(logs("idle")).allMatch(log -> log.segmentCount() == 0);
  }

  @Test
  void reachesATopicThatKeepsGettingWrites() {
    create("trickle", TopicSettings.DEFAULTS.withRetentionMillis(3_000));

    try (Producer producer = Producer.open(TestClients.config(CLUSTER.addresses()))) {
      await()
          .atMost(WAIT_MAX)
          .until(() -> {
            producer.send(TestClients.record("trickle", 0, "a")).join();
            return logs("trickle").stream().allMatch(log -> log.logStartOffset() > 0);
          });
    }
  }

  @Test
  void boundsTheSizeOfAPartition() {
    create("sized", TopicSettings.DEFAULTS.withRetentionBytes(1 << 20));
    String value = "x".repeat(50_000); // Also the key.

    try (Producer producer =
        Producer.open(
            ClientConfig.builder()
                .servers(CLUSTER.addresses())
                .compression(Compression.NONE)
                .build())) {
      for (int i = 0; i < 50; i++) {
        producer.send(TestClients.record("sized", 0, value)).join();
      }
    }

    await()
        .atMost(WAIT_MAX)
        .untilAsserted(() -> {
          List<PartitionLog> logs = logs("sized");
          assertThat(logs).extracting(PartitionLog::endOffset).containsOnly(50L);
          assertThat(logs.getFirst().sizeBytes()).isBetween(1L << 20, 2L << 20);
          assertThat(logs).extracting(PartitionLog::digest).containsOnly(logs.getFirst().digest());
        });
  }

  private static void create(String name, TopicSettings settings) {
    try (Admin admin = Admin.open(TestClients.config(CLUSTER.addresses()))) {
      admin.createTopic(name, 1, settings);
    }
    await().atMost(WAIT_MAX).until(() -> logs(name).size() == CLUSTER.nodes().size());
  }

  /** The replicas of the topic's only partition that exist so far. */
  private static List<PartitionLog> logs(String name) {
    List<PartitionLog> logs = new ArrayList<>();
    for (FunesNode node : CLUSTER.nodes()) {
      Topic topic = node.replica().view().topic(name);
      PartitionLog log = topic == null ? null : node.replica().log(topic.partition(0));
      if (log != null) {
        logs.add(log);
      }
    }
    return logs;
  }
}
