package dev.funes.server.move;

import static dev.funes.server.move.MovedPartition.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionMove;
import dev.funes.client.PartitionMove.Phase;
import dev.funes.client.PartitionMoveAdmin;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class PartitionMoveAdminTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  private static ClientConfig config;
  private static Admin admin;
  private static PartitionMoveAdmin moves;

  @BeforeAll
  static void connect() {
    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
    moves = admin.partitionMoves();
  }

  @AfterEach
  void deleteTopics() {
    admin.listTopics().forEach(topic -> admin.deleteTopic(topic.name()));
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @Test
  void movesAreListedWithTheirProgressUntilTheyAreCancelled() {
    admin.createTopic("slow", 2, TopicSettings.DEFAULTS);
    TopicPartition first = new TopicPartition("slow", 0);
    TopicPartition second = new TopicPartition("slow", 1);
    write(first, 200, 20_000);
    int from = raftGroup(first);
    Map<TopicPartition, Integer> targets = new LinkedHashMap<>();
    targets.put(first, next(first));
    targets.put(second, next(second));

    assertThat(moves.start(targets, 50_000))
        .extracting(PartitionMove::partition)
        .containsExactly(first, second);
    assertThat(moves.start(targets, 0))
        .extracting(PartitionMove::bytesPerSecond)
        .containsOnly(50_000L);
    List<PartitionMove> listed =
        await().atMost(WAIT_MAX).until(moves::list, all -> all.getFirst().copiedBytes() > 0);
    assertThat(listed)
        .extracting(PartitionMove::phase)
        .containsExactly(Phase.COPYING, Phase.WAITING);
    assertThat(listed.getFirst().from()).isEqualTo(from);
    assertThat(listed.getFirst().to()).isEqualTo(targets.get(first));
    assertThat(listed.getFirst().totalBytes()).isBetween(4_000_000L, 4_100_000L);
    assertThat(listed.getFirst().problem()).isNull();
    assertThatThrownBy(() -> moves.balance(true, 0))
        .isInstanceOfSatisfying(FunesException.class, e -> assertThat(e.field()).isEqualTo("moves"))
        .hasMessageContaining("2 partition moves have not finished");
    assertThatThrownBy(() -> moves.start(Map.of(first, from), 0))
        .isInstanceOfSatisfying(
            FunesException.class, e -> assertThat(e.field()).isEqualTo("partition"))
        .hasMessageContaining("the move of slow:0 to Raft group");

    assertThat(moves.cancel(List.of())).isEmpty();
    assertThat(moves.cancel(List.of(second)))
        .extracting(PartitionMove::partition)
        .containsExactly(second);
    assertThat(moves.list()).hasSize(1);
    assertThat(moves.cancelAll()).extracting(PartitionMove::phase).containsExactly(Phase.CANCELLED);
    awaitMoves();
    assertThat(raftGroup(first)).isEqualTo(from);
  }

  @Test
  void aRequestWithOneInvalidMoveStartsNone() {
    admin.createTopic("checked", 2, TopicSettings.DEFAULTS);
    TopicPartition valid = new TopicPartition("checked", 0);
    int from = raftGroup(valid);

    assertRejected(valid, new TopicPartition("absent", 0), 1, ErrorCode.UNKNOWN_TOPIC, "absent");
    assertRejected(
        valid, new TopicPartition("checked", 2), 1, ErrorCode.UNKNOWN_PARTITION, "0 to 1");
    for (int raftGroup : List.of(-1, 0, 99)) {
      assertRejected(
          valid,
          new TopicPartition("checked", 1),
          raftGroup,
          ErrorCode.INVALID_ARGUMENT,
          "to_raft_group must be 1 to");
    }
    assertThatThrownBy(() -> moves.start(Map.of(valid, next(valid)), -1))
        .hasMessageContaining("bytes_per_second must be 0 or more");

    assertThat(moves.start(Map.of(valid, from), 0)).isEmpty();
    assertThat(moves.list()).isEmpty();
    assertThat(raftGroup(valid)).isEqualTo(from);
  }

  @Test
  void balancingSpreadsATopicOverAddedRaftGroups() {
    admin.createTopic("wide", 12, TopicSettings.DEFAULTS);
    List<TopicPartition> partitions =
        IntStream.range(0, 12).mapToObj(i -> new TopicPartition("wide", i)).toList();
    partitions.forEach(each -> write(each, 5, 1_000));
    assertThat(moves.planFor(6))
        .hasSize(6)
        .allSatisfy(move -> {
          assertThat(move.phase()).isEqualTo(Phase.PLANNED);
          assertThat(move.totalBytes()).isGreaterThan(5_000);
        });
    admin.addRaftGroups(6, false);
    await().atMost(WAIT_MAX).until(() -> admin.describeCluster().movesLeft() == 0);

    assertThat(moves.balance(false, 0)).hasSize(6);
    awaitMoves();

    assertThat(
            partitions.stream()
                .collect(Collectors.groupingBy(this::raftGroup, Collectors.counting())))
        .hasSize(6)
        .allSatisfy((_, count) -> assertThat(count).isEqualTo(2));
    assertThat(moves.balance(false, 0)).isEmpty();
  }

  private void assertRejected(
      TopicPartition valid, TopicPartition other, int raftGroup, ErrorCode code, String message) {
    assertThatThrownBy(() -> moves.start(Map.of(valid, next(valid), other, raftGroup), 0))
        .isInstanceOfSatisfying(FunesException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }

  private void awaitMoves() {
    await().atMost(WAIT_MAX).until(moves::list, List::isEmpty);
  }

  private int raftGroup(TopicPartition partition) {
    return MovedPartition.of(CLUSTER, partition.topic(), partition.partition()).raftGroup().value();
  }

  private int next(TopicPartition partition) {
    return raftGroup(partition) % 3 + 1;
  }

  private static void write(TopicPartition partition, int count, int bytes) {
    byte[] value = new byte[bytes];
    try (Producer producer = Producer.open(config)) {
      for (int i = 0; i < count; i++) {
        new Random(i).nextBytes(value);
        producer
            .send(
                new ProducerRecord(
                    partition.topic(),
                    partition.partition(),
                    null,
                    value,
                    List.of(),
                    ProducerRecord.NOW))
            .join();
      }
    }
  }
}
