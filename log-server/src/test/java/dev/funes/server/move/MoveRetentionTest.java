package dev.funes.server.move;

import static dev.funes.server.move.MovedPartition.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moves with a rate limit, of partitions that are written and trimmed meanwhile. */
@Tag("cluster")
class MoveRetentionTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static Admin admin;
  private static Producer producer;

  @BeforeAll
  static void connect() {
    ClientConfig config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
    producer = Producer.open(config);
  }

  @AfterEach
  void deleteTopics() {
    admin.listTopics().forEach(topic -> admin.deleteTopic(topic.name()));
  }

  @AfterAll
  static void disconnect() {
    producer.close();
    admin.close();
  }

  @Test
  void aMoveFinishesAlthoughWritesAndRetentionAreFasterThanItsRate() {
    MovedPartition partition = create("logs");
    admin.alterTopicConfigs("logs", Map.of("retention.bytes", "2097152"), List.of());
    for (int i = 0; i < 3; i++) {
      write("logs", 900_000);
    }
    RaftGroupId target = partition.nextRaftGroup();

    partition.start(target, 500_000);
    long[] last = {0};
    await()
        .atMost(WAIT_MAX)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          last[0] = write("logs", 900_000);
          return partition.placement().moves().of(partition.id()) == null;
        });

    assertThat(partition.raftGroup()).isEqualTo(target);
    assertThat(partition.log().endOffset()).isEqualTo(last[0] + 1);
    await().atMost(WAIT_MAX).until(() -> partition.log().logStartOffset() > 0);
  }

  @Test
  void aTrimEndsTheWaitForRecordsThatNoLongerExist() {
    MovedPartition partition = create("trimmed");
    write("trimmed", 900_000);
    write("trimmed", 900_000);
    RaftGroupId target = partition.nextRaftGroup();
    partition.start(target, 1_000);
    partition.awaitCopy(target);

    admin.trimTopic("trimmed", new LogPosition.End(), false);

    partition.awaitEnd();
    assertThat(partition.raftGroup()).isEqualTo(target);
    assertThat(write("trimmed", 1)).isEqualTo(2);
  }

  @Test
  void newBatchesAreCopiedWhileTheRowsWaitForTheRate() {
    MovedPartition partition = create("rows");
    write("rows", 1);
    // Only the producer's row is left.
    admin.trimTopic("rows", new LogPosition.End(), false);
    RaftGroupId target = partition.nextRaftGroup();
    partition.start(target, 1);
    partition.awaitCopy(target);

    for (int i = 1; i <= 3; i++) {
      long offset = write("rows", i * 1_000);
      await().atMost(WAIT_MAX).until(() -> partition.copiedOffset(target) == offset + 1);
    }
  }

  private static MovedPartition create(String topic) {
    admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
    return MovedPartition.of(CLUSTER, topic, 0);
  }

  private static long write(String topic, int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return producer
        .send(new ProducerRecord(topic, 0, null, value, List.of(), ProducerRecord.NOW))
        .join()
        .offset();
  }
}
