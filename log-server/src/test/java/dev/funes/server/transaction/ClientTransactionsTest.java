package dev.funes.server.transaction;

import static dev.funes.server.TestClients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.funes.client.AbortReason;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Delivery;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.GroupOptions;
import dev.funes.client.Pipeline;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionAbortedException;
import dev.funes.client.TransactionState;
import dev.funes.client.TransactionalProducer;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@link TransactionalProducer} and {@link Pipeline} against one node. */
@SuppressWarnings({"NullAway.Init", "FutureReturnValueIgnored"}) // commit() reports failed sends
@Tag("cluster")
class ClientTransactionsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withInitialRebalanceDelayMillis(0);

  private ClientConfig config;
  private Admin admin;
  private String id; // also the group
  private String in;
  private String out;

  @BeforeEach
  void createTopics(TestInfo test) {
    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
    id = test.getTestMethod().orElseThrow().getName();
    in = admin.createTopic(id + "-in", 1, TopicSettings.DEFAULTS).name();
    out = admin.createTopic(id + "-out", 1, TopicSettings.DEFAULTS).name();
  }

  @AfterEach
  void closeAdmin() {
    admin.close();
  }

  private static ConditionFactory await() {
    return Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(WAIT);
  }

  private List<String> read(String topic) {
    return TestClients.consume(config, List.of(new TopicPartition(topic, 0))).stream()
        .map(TestClients::value)
        .toList();
  }

  private void awaitValues(String topic, String... values) {
    await().untilAsserted(() -> assertThat(read(topic)).containsExactly(values));
  }

  private void writeInput(String... values) {
    TestClients.produce(CLUSTER.addresses(), in, 0, List.of(values));
  }

  private Transaction written(TransactionalProducer producer, String value) {
    Transaction transaction = producer.begin();
    transaction.send(record(out, 0, value)).join();
    return transaction;
  }

  private static TransactionAbortedException abortOf(Transaction transaction) {
    return catchThrowableOfType(TransactionAbortedException.class, transaction::commit);
  }

  private Pipeline.Builder pipeline() {
    return Pipeline.builder(config, id, id).commitInterval(Duration.ZERO);
  }

  @Test
  void onlyCommittedTransactionsAreRead() {
    try (TransactionalProducer producer = TransactionalProducer.open(config, id)) {
      try (Transaction transaction = written(producer, "a")) {
        transaction.send(record(in, 0, "b"));
        try (Consumer follower = Consumer.open(config, null)) {
          follower.assign(List.of(new TopicPartition(out, 0)));
          follower.seekToBeginning(List.of(new TopicPartition(out, 0)));
          assertThat(follower.poll(Duration.ofMillis(500))).isEmpty();
        }
        assertThatIllegalStateException().isThrownBy(producer::begin);
        transaction.commit();
        assertThatIllegalStateException().isThrownBy(() -> transaction.send(record(in, 0, "late")));
      }
      written(producer, "closed").close();
      producer.begin().commit();
      for (int i = 0; i < 20; i++) {
        try (Transaction transaction = producer.begin()) {
          transaction.send(record(out, 0, "aborted in flight"));
        }
      }
      written(producer, "c").commit();
      written(producer, "open when the producer closes");
    }
    TestClients.produce(CLUSTER.addresses(), out, 0, List.of("plain"));
    awaitValues(out, "a", "c", "plain");
    awaitValues(in, "b");
  }

  @Test
  void aRecordThatFailsAbortsTheOthers() {
    try (TransactionalProducer producer = TransactionalProducer.open(config, id)) {
      Transaction transaction = written(producer, "discarded");
      transaction.send(ProducerRecord.of(out, null, new byte[config.recordBytesMax()]));

      TransactionAbortedException aborted = abortOf(transaction);

      assertThat(aborted.code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
      assertThat(aborted.isRetriable()).isFalse();
      written(producer, "kept").commit();
    }
    awaitValues(out, "kept");
  }

  @Test
  void aProducerContinuesAfterAnOperatorAborts() {
    try (TransactionalProducer producer = TransactionalProducer.open(config, id)) {
      for (boolean sendsMore : List.of(false, true)) {
        Transaction transaction = written(producer, "discarded");
        assertThat(admin.transactions().describe(id).partitions())
            .containsExactly(new TopicPartition(out, 0));
        admin.transactions().abort(id);
        if (sendsMore) {
          transaction.send(record(out, 0, "late"));
        }

        TransactionAbortedException aborted = abortOf(transaction);

        assertThat(aborted.code()).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
        assertThat(aborted.isRetriable()).isTrue();
      }
      written(producer, "kept").commit();
    }
    awaitValues(out, "kept");
  }

  @Test
  void anExpiredTransactionCannotCommit() {
    try (TransactionalProducer producer =
        TransactionalProducer.open(config, id, Duration.ofMillis(50))) {
      Transaction transaction = producer.begin();
      transaction.send(record(out, 0, "discarded"));
      await()
          .until(
              () -> admin.transactions().describe(id).info().state() == TransactionState.ABORTED);
      assertThat(admin.transactions().describe(id).info().abortReason())
          .contains(AbortReason.TIMEOUT);

      assertThat(abortOf(transaction).code()).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
    }
    assertThat(read(out)).isEmpty();
  }

  @Test
  void aFencedProducerCommitsNothing() {
    try (TransactionalProducer zombie = TransactionalProducer.open(config, id)) {
      Transaction transaction = written(zombie, "discarded");
      try (TransactionalProducer successor = TransactionalProducer.open(config, id)) {
        Transaction next = written(successor, "kept");
        transaction.send(record(out, 0, "late"));

        assertThat(abortOf(transaction).code()).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(catchThrowableOfType(FunesException.class, zombie::begin).code())
            .isEqualTo(ErrorCode.PRODUCER_FENCED);
        next.commit();
      }
    }
    awaitValues(out, "kept");
  }

  @Test
  void offsetsOfAssignedPartitionsAreCommittedWithTheRecords() {
    commitOffsets(false);
  }

  @Test
  void offsetsOfAMemberAreCommittedWithTheRecords() {
    commitOffsets(true);
  }

  private void commitOffsets(boolean subscribes) {
    GroupOptions manual = GroupOptions.builder().delivery(Delivery.MANUAL).build();
    writeInput("a");
    TopicPartition input = new TopicPartition(in, 0);
    try (TransactionalProducer producer = TransactionalProducer.open(config, id);
        Consumer consumer = Consumer.open(config, id, manual)) {
      if (subscribes) {
        consumer.subscribe(Subscription.to(in));
      } else {
        consumer.assign(List.of(input));
      }
      assertThat(consumer.poll(WAIT)).hasSize(1);
      try (Transaction transaction = written(producer, "discarded")) {
        transaction.addOffsets(consumer);
      }
      consumer.seekToCommitted();
      assertThat(consumer.poll(WAIT)).hasSize(1);
      try (Transaction transaction = written(producer, "A")) {
        transaction.addOffsets(consumer);
        transaction.commit();
      }
      consumer.seekToCommitted();
      assertThat(consumer.position(input)).isEqualTo(1);
    }
    awaitValues(out, "A");
  }

  @Test
  void rejectsMisuse() {
    assertThat(
            catchThrowableOfType(FunesException.class, () -> TransactionalProducer.open(config, ""))
                .code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TransactionalProducer.open(config, id, Duration.ofHours(25)));
    assertThatIllegalArgumentException()
        .isThrownBy(pipeline().commitInterval(Duration.ofSeconds(31))::open)
        .withMessageStartingWith("commitInterval");
    try (TransactionalProducer producer = TransactionalProducer.open(config, id);
        Consumer automatic = Consumer.open(config, id)) {
      automatic.subscribe(Subscription.to(in));
      assertThatIllegalStateException()
          .isThrownBy(() -> producer.begin().addOffsets(automatic))
          .withMessageContaining("Delivery.MANUAL");
    }
  }

  @Test
  void aPipelineReadsAbortedInputAgain() {
    // One batch, so that one poll returns both records.
    try (Producer producer = Producer.open(config)) {
      producer
          .appendAtomically(
              new TopicPartition(in, 0), List.of(record(in, 0, "a"), record(in, 0, "b")))
          .join();
    }
    List<String> seen = new CopyOnWriteArrayList<>();
    Pipeline.Transform transform =
        record -> {
          seen.add(TestClients.value(record));
          if (seen.size() == 2) {
            await()
                .until(() ->
                    admin.transactions().describe(id).info().state() == TransactionState.OPEN);
            admin.transactions().abort(id);
          }
          return RunningPipeline.copy(record, out);
        };
    try (RunningPipeline running = new RunningPipeline(pipeline(), in, transform)) {
      awaitValues(out, "a", "b");
      running.finish();
      assertThat(running.aborts).isNotEmpty();
    }
    assertThat(seen).containsExactly("a", "b", "a", "b");
  }

  @Test
  void aFailedTransformCommitsNothingAndTheNextPipelineResumes() {
    writeInput("a", "poison", "c");
    Pipeline.Transform failing =
        record -> {
          if (TestClients.value(record).equals("poison")) {
            throw new ArithmeticException("poison");
          }
          return RunningPipeline.copy(record, out);
        };
    try (RunningPipeline running = new RunningPipeline(pipeline(), in, failing)) {
      await().until(running.done::isDone);
      assertThat(running.done.exceptionNow()).isInstanceOf(ArithmeticException.class);
    }
    try (RunningPipeline running =
        new RunningPipeline(pipeline(), in, record -> RunningPipeline.copy(record, out))) {
      awaitValues(out, "a", "poison", "c");
      running.finish();
    }
  }

  @Test
  void aStoppedPipelineCommitsExactlyWhatItHasTransformed() {
    List<String> values = IntStream.range(0, 10).mapToObj(Integer::toString).toList();
    writeInput(values.toArray(String[]::new));
    try (Pipeline pipeline = pipeline().open()) {
      pipeline.run(
          Subscription.to(in),
          record -> {
            if (record.offset() == 2) {
              pipeline.stop();
            }
            return RunningPipeline.copy(record, out);
          });
    }
    awaitValues(out, "0", "1", "2");
    await().until(() -> admin.committedOffsets(id).stream().anyMatch(each -> each.offset() == 3));
  }

  @Test
  void aZombieThatLostItsPartitionsCommitsNothing() {
    writeInput("a");
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    CompletableFuture<Void> resume = new CompletableFuture<>();
    Pipeline.Transform stalling =
        record -> {
          stalled.complete(null);
          resume.join();
          return RunningPipeline.copy(record, out);
        };
    try (RunningPipeline zombie = new RunningPipeline(pipeline(), in, stalling)) {
      try {
        await().until(stalled::isDone);
        admin.kickMember(id, admin.describeGroup(id).members().getFirst().id());
        // Another transactional id, so only the group can fence the zombie.
        try (RunningPipeline successor =
            new RunningPipeline(
                Pipeline.builder(config, id, id + "-2"),
                in,
                record -> RunningPipeline.copy(record, out))) {
          awaitValues(out, "a");
          successor.finish();
        }
      } finally {
        resume.complete(null);
      }
      await().until(zombie.done::isDone);
    }
    TestClients.produce(CLUSTER.addresses(), out, 0, List.of("end"));
    awaitValues(out, "a", "end");
  }
}
