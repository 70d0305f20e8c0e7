package dev.funes.server.move;

import static dev.funes.server.move.MovedPartition.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.RequestContext;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.ReportMoveRequest;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.security.Principal;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeInternals;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moves during which leaders fail, disks are full or settings change. */
@Tag("cluster")
class MoveFailureTest {
  private static final int SMALL = 1;

  /** Such a record is appended directly. */
  private static final int LARGE = 400_000;

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .with(
              ReplicaLimits.DEFAULTS.withExpiry(20, ReplicaLimits.DEFAULTS.producerExpiryMillis()));

  private static ClientConfig config;
  private static Admin admin;

  @BeforeAll
  static void connect() {
    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @BeforeEach
  void spreadLeaders() {
    CLUSTER.awaitPreferredLeaders();
  }

  @Test
  void theNextLeaderOfASealedSourceAcceptsWritesWithoutTheTarget() {
    MovedPartition partition = create("source-fails");
    write("source-fails", 0, 2, SMALL);
    HeldMove move = new HeldMove(partition, HeldMove.Step.SEALED);
    int leader = move.sourceLeader.replica().self().value();

    CLUSTER.kill(leader);
    write("source-fails", 2, 4, SMALL);

    move.resumeTarget();
    partition.awaitEnd();
    CLUSTER.restart(leader);
    assertThat(partition.raftGroup()).isEqualTo(move.to);
    assertRecords("source-fails", 4);
  }

  @Test
  void theSourceLiftsItsSealWhenTheLeaderOfTheTargetHangs() {
    MovedPartition partition = create("target-fails");
    write("target-fails", 0, 2, SMALL);
    HeldMove move = new HeldMove(partition, HeldMove.Step.SEALED);
    int leader = move.targetLeader.replica().self().value();

    move.resumeSource();
    write("target-fails", 2, 4, SMALL);

    CLUSTER.kill(leader);
    partition.awaitEnd();
    CLUSTER.restart(leader);
    assertThat(partition.raftGroup()).isEqualTo(move.to);
    assertRecords("target-fails", 4);
  }

  @Test
  void aTargetWithoutDiskSpaceGetsNothingAndHoldsTheMove() {
    MovedPartition partition = create("no-space");
    write("no-space", 0, 2, LARGE);
    RaftGroupId to = partition.nextRaftGroup();
    FunesNode sourceLeader = partition.leader(partition.raftGroup());
    FunesNode targetLeader = partition.leader(to);
    var report = ReportMoveRequest.newBuilder().setTopicId(partition.id().topicId()).build();
    // Writes that never end take all of the node's free space.
    CompletableFuture<Void> freed = new CompletableFuture<>();
    targetLeader.replica().diskReserve().admitted(1L << 55, freed);
    try {
      partition.start(to, 0);

      await()
          .atMost(WAIT_MAX)
          .untilAsserted(() ->
              assertThat(
                      NodeInternals.broker(sourceLeader)
                          .cluster()
                          .movePeers()
                          .reportHere(report)
                          .getProblem())
                  .contains("lacks the disk space"));
      write("no-space", 2, 3, LARGE);
      assertThat(partition.copiedOffset(to)).isZero();
    } finally {
      freed.complete(null);
    }
    partition.awaitEnd();
    assertThat(partition.raftGroup()).isEqualTo(to);
    assertRecords("no-space", 3);
  }

  @Test
  void anOpenTransactionIsNeverMissingFromTheListOfAMovingPartition() {
    MovedPartition partition = create("open");
    try (var producer = TransactionalProducer.open(config, "open")) {
      Transaction transaction = producer.begin();
      transaction.send(TestClients.record("open", 0, "0")).join();
      HeldMove move = new HeldMove(partition, HeldMove.Step.SWITCHED);
      Broker target = NodeInternals.broker(move.targetLeader);
      try (BrokerConnection connection = target.connect("test", "")) {
        RequestContext context = RequestContext.ofClient(Principal.ANONYMOUS, connection);
        Supplier<CompletableFuture<Integer>> count =
            () ->
                target
                    .topology()
                    .openTransactions(context, new NamedPartition("open", 0))
                    .thenApply(List::size);
        try {
          move.targetLeader.replica().syncedView().join();
          // The activation may have preceded the hold.
          assertThat(
                  count
                      .get()
                      .handle(
                          (open, failure) -> failure == null ? open : BrokerErrors.from(failure))
                      .join())
              .isIn(BrokerErrors.PARTITION_MOVING, 1);
        } finally {
          move.resumeSource();
          move.resumeTarget();
        }
        partition.awaitEnd();
        assertThat(count.get().join()).isEqualTo(1);
      }
      transaction.commit();
    }
  }

  @Test
  void aRetentionThatWasRaisedDuringTheCopyHoldsInTheTarget() {
    MovedPartition partition = create("kept");
    admin.alterTopicConfigs(
        "kept", Map.of("segment.bytes", "1048576", "retention.bytes", "1048576"), List.of());
    await().atMost(WAIT_MAX).until(() -> partition.log().settings().retentionBytes() == 1 << 20);
    write("kept", 0, 1, LARGE);
    HeldMove move = new HeldMove(partition, HeldMove.Step.SEALED);
    move.resumeSource();

    admin.alterTopicConfigs("kept", Map.of(), List.of("retention.bytes"));
    awaitNoSizeLimit(partition);
    write("kept", 1, 7, LARGE);
    move.resumeTarget();

    partition.awaitEnd();
    awaitNoSizeLimit(partition);
    assertRecords("kept", 7);
  }

  /** librdkafka commits no position whose leader epoch is below that of its last commit. */
  @Test
  void leaderEpochsDoNotDecreaseInATargetWithALowerTerm() {
    MovedPartition partition = create("epochs");
    RaftGroupId from = partition.raftGroup();
    RaftGroupId to = partition.nextRaftGroup();
    while (term(partition, from) < term(partition, to) + 2) {
      var leader = partition.leader(from).replica();
      var next = new NodeId(leader.self().value() % 3 + 1);
      leader.transferLeadership(from, next).exceptionally(_ -> null).join();
    }
    write("epochs", 0, 1, SMALL);

    for (int moves = 0; moves < 2; moves++) {
      partition.move();
      write("epochs", 0, 1, SMALL);
      write("epochs", 0, 1, LARGE);
      try (var producer = TransactionalProducer.open(config, "epochs")) {
        Transaction transaction = producer.begin();
        transaction.send(TestClients.record("epochs", 0, "with a marker")).join();
        transaction.commit();
      }
    }

    await().atMost(WAIT_MAX).until(() -> partition.log().endOffset() == 9);
    List<Integer> epochs = new ArrayList<>();
    for (int offset = 0; offset < 9; offset++) {
      var read = (PartitionLog.Fetch.Batches) partition.log().fetch(offset, 1);
      epochs.add(RecordBatch.at(read.bytes(), 0).leaderEpoch());
    }
    assertThat(epochs).isSorted();
  }

  private static long term(MovedPartition partition, RaftGroupId group) {
    return partition.leader(group).replica().status(group).term();
  }

  private static void awaitNoSizeLimit(MovedPartition partition) {
    await()
        .atMost(WAIT_MAX)
        .ignoreExceptions()
        .until(() -> partition.log().settings().retentionBytes() != 1 << 20);
  }

  private static MovedPartition create(String topic) {
    admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
    return MovedPartition.of(CLUSTER, topic, 0);
  }

  private static void write(String topic, int from, int to, int bytes) {
    try (Producer producer = Producer.open(config)) {
      for (int i = from; i < to; i++) {
        StringBuilder value = new StringBuilder(i + " ");
        new Random(i).ints(bytes, '!', '~').forEach(value::appendCodePoint);
        producer.send(TestClients.record(topic, 0, value.toString())).join();
      }
    }
  }

  private static void assertRecords(String topic, int count) {
    assertThat(TestClients.consume(config, List.of(new TopicPartition(topic, 0))))
        .extracting(record -> Integer.parseInt(TestClients.value(record).split(" ", 2)[0]))
        .isEqualTo(IntStream.range(0, count).boxed().toList());
  }
}
