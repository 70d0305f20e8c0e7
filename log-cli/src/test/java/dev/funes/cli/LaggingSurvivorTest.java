package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.server.NodeConfig;
import dev.funes.server.NodeRecovery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Recovers disks on which one Raft group is behind the others: it is in the middle of a transaction
 * and a move, both of which the others have finished.
 */
@Tag("slow")
class LaggingSurvivorTest {
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  @TempDir static Path directory;
  private static FileCluster cluster;
  private static Path earlier;
  private static Path later;
  private static int moveTarget;

  @BeforeAll
  static void takeTwoCopies() throws Exception {
    cluster = new FileCluster(directory, 1, "raft-groups: 3\n");
    cluster.start(1);
    cluster.awaitHealthy();
    Stream.of(
            "topic create ledger -p 3",
            "topic create moving",
            "topic create input",
            "produce input 0 1 2 3 4 5")
        .forEach(cluster::run);
    moveTarget = RecoverCommandTest.beginSlowMove(cluster);
    try (var producer = TransactionalProducer.open(config(), "bank");
        var consumer = Consumer.open(config(), "tellers")) {
      for (int number = 0; number < 5; number++) {
        try (Transaction transaction = producer.begin()) {
          write(transaction, number + "a");
          if (number == 2) {
            transaction.flush();
            cluster.stop(1);
            earlier = FileCluster.copy(cluster.data(1), directory.resolve("earlier"));
            cluster.start(1);
          }
          write(transaction, number + "b");
          transaction.addOffsets(consumer, Map.of(INPUT, number + 1L));
          transaction.commit();
        }
      }
    }
    Stream.of(
            "topic move moving:0 --cancel",
            "topic move moving:0 --to-raft-group " + moveTarget,
            "produce moving after",
            "topic create newer",
            "produce newer stale")
        .forEach(cluster::run);
    cluster.stop(1);
    later = FileCluster.copy(cluster.data(1), directory.resolve("later"));
  }

  @AfterEach
  void stop() {
    if (cluster.node(1) != null) {
      cluster.stop(1);
    }
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"0,true", "1,true", "2,true", "3,true", "1,false", "2,false", "3,false"})
  void noTransactionIsPartialAndThePartitionIsInOnePlace(int lagging, boolean hasCheckpoints)
      throws Exception {
    FileCluster.copy(later, cluster.data(1));
    for (String path : pathsOf(lagging)) {
      FileCluster.copy(earlier.resolve(path), cluster.data(1).resolve(path));
    }
    if (!hasCheckpoints) { // As after a crash.
      DirectoryOperations.deleteTree(cluster.data(1).resolve("groups/" + lagging + "/checkpoints"));
    }
    String plan = cluster.recover("--yes --allow-data-loss").succeeded().text();
    cluster.start(1);

    int whole = lagging == 0 ? 5 : 2;
    assertThat(plan)
        .doesNotContain("may be partial")
        .contains(lagging == 0 ? "left out: newer:0" : "the last 3");
    assertThat(cluster.run("offsets show tellers -f json").text()).contains("\"offset\":" + whole);
    try (var producer = TransactionalProducer.open(config(), "bank");
        var transaction = producer.begin()) {
      write(transaction, whole + "a");
      write(transaction, whole + "b");
      transaction.commit();
    }
    for (int partition = 0; partition < 3; partition++) {
      assertThat(
              cluster
                  .run("consume ledger -o start -n %d -p %d".formatted(2 * whole + 2, partition))
                  .lines())
          .isEqualTo(
              IntStream.rangeClosed(0, whole)
                  .boxed()
                  .flatMap(i -> Stream.of(i + "a", i + "b"))
                  .toList());
      assertThat(cluster.run("consume ledger -o start -e -p " + partition).lines())
          .hasSize(2 * whole + 2);
    }

    cluster.run("produce moving new");
    cluster.run("topic move moving:0 --to-raft-group " + (moveTarget % 3 + 1));
    List<String> moved = cluster.run("consume moving -o start -e").lines();
    assertThat(moved.getLast()).isEqualTo("new");
    assertThat(moved.size() == 10)
        .isEqualTo(lagging != moveTarget)
        .isEqualTo(!plan.contains("unfinished copy of moving:0"));
    cluster.run("topic create fresh");
    assertThat(cluster.run("consume fresh -o start -e").lines()).isEmpty();
  }

  @Test
  void aMissingRaftGroupIsNamedAndNeedsConsent() throws Exception {
    FileCluster.copy(later, cluster.data(1));
    for (String path : pathsOf(moveTarget)) {
      DirectoryOperations.deleteTree(cluster.data(1).resolve(path));
    }
    var files = FileCluster.content(cluster.data(1));
    assertThat(cluster.recover("--yes").failedWith(ExitCode.FAILED, "--allow-data-loss").text())
        .contains("the node lacks raft group " + moveTarget, "moving:0");
    assertThat(FileCluster.content(cluster.data(1))).isEqualTo(files);

    try (NodeRecovery interrupted = new NodeRecovery(NodeConfig.load(cluster.config, 1))) {
      interrupted.plan(_ -> new OffsetGap(100));
      interrupted.commit(Duration.ZERO, _ -> {});
    }
    assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("a recovery was interrupted");
    cluster.recover("--yes").succeeded();
    cluster.start(1);
    cluster.run("produce moving new");
    assertThat(cluster.run("consume moving -o 9 -e").lines()).containsExactly("new");
    assertThat(cluster.run("consume ledger -o start -e").lines()).hasSize(20);
  }

  private static List<String> pathsOf(int raftGroup) {
    return List.of("groups/" + raftGroup, "raft/" + new RaftGroupId(raftGroup).uuid("shop"));
  }

  private static void write(Transaction transaction, String value) {
    for (int partition = 0; partition < 3; partition++) {
      transaction.send(
          new ProducerRecord(
              "ledger", partition, null, value.getBytes(UTF_8), List.of(), ProducerRecord.NOW),
          (_, _) -> {});
    }
  }

  private static ClientConfig config() {
    return ClientConfig.builder().servers(cluster.servers()).build();
  }
}
