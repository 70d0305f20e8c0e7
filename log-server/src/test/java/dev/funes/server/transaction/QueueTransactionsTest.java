package dev.funes.server.transaction;

import static dev.funes.server.TestClients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.NewQueue;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionAbortedException;
import dev.funes.client.TransactionalProducer;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.StageSettlementsRequest;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@link Transaction#ack} on three nodes. */
@SuppressWarnings({"NullAway.Init", "FutureReturnValueIgnored"}) // commit() reports failed sends
@Tag("cluster")
class QueueTransactionsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  private ClientConfig config;
  private Admin admin;
  private TransactionalProducer producer;
  private String in;
  private String out;

  @BeforeEach
  void create(TestInfo test) {
    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
    in = test.getTestMethod().orElseThrow().getName();
    admin.createTopic(in, 3, TopicSettings.DEFAULTS);
    admin.queues().create(NewQueue.named(in));
    out = admin.createTopic(in + "-out", 1, TopicSettings.DEFAULTS).name();
    producer = TransactionalProducer.open(config, in);
  }

  @AfterEach
  void close() {
    producer.close();
    admin.close();
  }

  @Test
  void aCommitSettlesMoreThanThePrefetchInSeveralPartitions() {
    for (int partition = 0; partition < 3; partition++) {
      TestClients.produce(CLUSTER.addresses(), in, partition, Collections.nCopies(20, "job"));
    }
    try (QueueConsumer jobs = QueueConsumer.open(config, in);
        Transaction transaction = producer.begin()) {
      for (int i = 0; i < 60; i++) {
        QueueRecord job = move(jobs, transaction, "result");
        assertThatIllegalStateException().isThrownBy(job::ack);
      }
      assertThat(figures().ackedTotal()).isZero();
      transaction.commit();
    }

    await().atMost(WAIT).until(() -> figures().ackedTotal() == 60 && results().size() == 60);
  }

  @Test
  void anAbortDeliversTheRecordAgain() {
    TestClients.produce(CLUSTER.addresses(), in, 0, List.of("job"));
    try (QueueConsumer jobs = QueueConsumer.open(config, in)) {
      try (Transaction transaction = producer.begin()) {
        move(jobs, transaction, "aborted");
      }
      try (Transaction transaction = producer.begin()) {
        assertThat(move(jobs, transaction, "committed").deliveryCount()).isEqualTo(2);
        transaction.commit();
      }
    }

    await().atMost(WAIT).until(() -> results().equals(List.of("committed")));
  }

  @Test
  void aWorkerThatLostItsLeaseCommitsNothing() {
    TestClients.produce(CLUSTER.addresses(), in, 0, List.of("job"));
    Transaction slow = producer.begin();
    try (QueueConsumer jobs = QueueConsumer.open(config, in)) {
      move(jobs, slow, "slow");
    }
    try (QueueConsumer jobs = QueueConsumer.open(config, in);
        var other = TransactionalProducer.open(config, out);
        Transaction fast = other.begin()) {
      move(jobs, fast, "fast");
      fast.commit();
    }

    var aborted = catchThrowableOfType(TransactionAbortedException.class, slow::commit);
    assertThat(aborted.code()).isEqualTo(ErrorCode.NOT_OWNER);
    assertThat(aborted.isRetriable()).isTrue();
    await().atMost(WAIT).until(() -> results().equals(List.of("fast")));
  }

  @Test
  void aNewInstanceReleasesWhatItsPredecessorStaged() {
    stageWithoutEnding();
    assertThat(admin.transactions().describe(in).queues()).containsExactly(in);

    TransactionalProducer.open(config, in).close();
    assertThat(figures().ready()).isOne();
  }

  @Test
  void aDeletedQueueDoesNotKeepATransactionFromEnding() {
    stageWithoutEnding();
    admin.queues().delete(in);

    TransactionalProducer.open(config, in).close();
    assertThat(admin.transactions().describe(in).info().openFor()).isEmpty();
  }

  private void stageWithoutEnding() {
    TestClients.produce(CLUSTER.addresses(), in, 0, List.of("job"));
    var channel =
        Grpc.newChannelBuilder(
                config.servers().getFirst().toString(), InsecureChannelCredentials.create())
            .build();
    try {
      var queues = QueueServiceGrpc.newBlockingStub(channel);
      var receipt =
          queues
              .receive(ReceiveRequest.newBuilder().setQueue(in).setWaitMillis(20_000).build())
              .getDeliveries(0)
              .getReceipt();
      var info = admin.transactions().describe(in).info();
      var request =
          StageSettlementsRequest.newBuilder()
              .setQueue(in)
              .setTransactionalId(in)
              .setProducer(
                  ProducerEpoch.newBuilder()
                      .setProducerId(info.producerId())
                      .setEpoch(info.producerEpoch()))
              .addSettlements(
                  Settlement.newBuilder().setReceipt(receipt).setAction(Settlement.Action.ACK));
      assertThat(queues.stageSettlements(request.build()).getResultsList())
          .containsExactly(SettleResponse.Result.SETTLED);
    } finally {
      channel.shutdownNow();
    }
  }

  private QueueRecord move(QueueConsumer jobs, Transaction transaction, String result) {
    QueueRecord job = jobs.receive(WAIT).orElseThrow();
    transaction.send(record(out, 0, result));
    transaction.ack(job);
    return job;
  }

  private QueueFigures figures() {
    return admin.queues().describe(in).summary().figures();
  }

  private List<String> results() {
    return TestClients.consume(config, List.of(new TopicPartition(out, 0))).stream()
        .map(TestClients::value)
        .toList();
  }
}
