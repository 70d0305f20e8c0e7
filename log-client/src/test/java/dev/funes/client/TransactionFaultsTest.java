package dev.funes.client;

import static dev.funes.proto.v1.ErrorCode.PRODUCER_FENCED;
import static dev.funes.proto.v1.ErrorCode.TRANSACTION_ABORTED;
import static dev.funes.proto.v1.ErrorCode.UNKNOWN_OUTCOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The outcomes of a transaction after faults that a real cluster cannot produce on demand. */
class TransactionFaultsTest extends FakeGroupMembers {
  private static final ProducerRecord RECORD =
      new ProducerRecord("orders", 0, null, new byte[] {1}, List.of(), ProducerRecord.NOW);

  private TransactionalProducer producer() {
    return TransactionalProducer.open(cluster.config().build(), "id");
  }

  private static Transaction begun(TransactionalProducer producer) {
    Transaction transaction = producer.begin();
    var _ = transaction.send(RECORD);
    return transaction;
  }

  private static FunesException failure(Runnable call) {
    return catchThrowableOfType(FunesException.class, call::run);
  }

  private List<String> requests() {
    return cluster.transactions.distinctRequests();
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITTEN_UNKNOWN", "WRITTEN_BREAK", "BUSY"})
  void aRetriedRecordIsWrittenOnce(Fault fault) {
    AtomicInteger attempts = new AtomicInteger();
    cluster.faults = request -> attempts.getAndIncrement() == 0 ? fault : Fault.NONE;
    try (TransactionalProducer producer = producer()) {
      begun(producer).commit();
    }
    assertThat(cluster.existing("orders", 0).records()).hasSize(1);
    assertThat(requests()).containsExactly("init", "commit 100");
  }

  @ParameterizedTest
  @EnumSource(names = {"CORRUPT", "FORGET_PRODUCER"})
  void aFailedRecordAbortsTheTransactionAndIsNotRenumbered(Fault fault) {
    try (TransactionalProducer producer = producer()) {
      Transaction transaction = begun(producer);
      transaction.flush();
      cluster.faults = request -> fault;
      var _ = transaction.send(RECORD);

      assertThat(failure(transaction::commit)).isInstanceOf(TransactionAbortedException.class);

      cluster.faults = request -> Fault.NONE;
      begun(producer).commit();
    }
    assertThat(requests()).containsExactly("init", "abort 100", "commit 101");
    assertThat(cluster.lastProducerId).as("allocated producer ids").hasValue(0);
  }

  @Test
  void anAbortDoesNotWaitForRecordsInFlight() {
    cluster.faults = request -> Fault.WRITTEN_SILENCE;
    try (TransactionalProducer producer = producer()) {
      Transaction transaction = producer.begin();
      CompletableFuture<RecordPosition> sent = transaction.send(RECORD);
      await().atMost(LONG).until(() -> cluster.existing("orders", 0).endOffset() == 1);

      transaction.abort();

      assertThat(sent.exceptionNow()).isInstanceOf(TransactionAbortedException.class);
      cluster.faults = request -> Fault.NONE;
      begun(producer).commit();
    }
    assertThat(requests()).containsExactly("init", "abort 100", "commit 101");
  }

  @Test
  void anUnknownOutcomeIsNeverAbortedAndIsResolvedByTheNextBegin() {
    try (TransactionalProducer producer = producer()) {
      cluster.transactions.endError = dev.funes.proto.v1.ErrorCode.INTERNAL;
      Transaction transaction = begun(producer);

      assertThat(failure(transaction::commit).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
      assertThatIllegalStateException().isThrownBy(transaction::abort);
      transaction.close();
      assertThat(failure(producer::begin).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);

      cluster.transactions.endError = null;
      begun(producer).commit();
      transaction.commit();
    }
    assertThat(requests()).containsExactly("init", "commit 100", "commit 101");
  }

  @Test
  void anInterruptedCommitHasAnUnknownOutcomeUntilItIsRepeated() throws InterruptedException {
    try (TransactionalProducer producer = producer()) {
      cluster.transactions.endError = UNKNOWN_OUTCOME;
      Transaction transaction = begun(producer);
      CompletableFuture<FunesException> failure = new CompletableFuture<>();
      Thread committer =
          Thread.ofPlatform().start(() -> failure.complete(failure(transaction::commit)));
      await().atMost(LONG).until(() -> requests().contains("commit 100"));

      committer.interrupt();
      committer.join();

      assertThat(failure.join().code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
      cluster.transactions.endError = null;
      transaction.commit();
    }
    assertThat(requests()).containsExactly("init", "commit 100");
  }

  @Test
  void fencingMeansAbortedOnlyIfNoEarlierAttemptCanHaveCommitted() {
    try (TransactionalProducer producer = producer()) {
      cluster.transactions.endErrors.add(PRODUCER_FENCED);
      FunesException failure = failure(begun(producer)::commit);
      assertThat(failure).isInstanceOf(TransactionAbortedException.class);
      assertThat(failure.code()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }
    try (TransactionalProducer producer = producer()) {
      cluster.transactions.endErrors.addAll(List.of(UNKNOWN_OUTCOME, PRODUCER_FENCED));
      assertThat(failure(begun(producer)::commit).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
      assertThat(failure(producer::begin).code()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }
  }

  @Test
  void aRepeatedCommitCanRevealAnAbort() {
    try (TransactionalProducer producer = producer()) {
      cluster.transactions.endErrors.addAll(List.of(UNKNOWN_OUTCOME, TRANSACTION_ABORTED));
      assertThat(failure(begun(producer)::commit)).isInstanceOf(TransactionAbortedException.class);
      begun(producer).commit();
    }
    assertThat(requests()).containsExactly("init", "commit 100", "init after 100", "commit 101");
  }

  @Test
  void aFailedAbortIsRepeatedBeforeTheNextTransaction() {
    try (TransactionalProducer producer = producer()) {
      cluster.transactions.endErrors.add(dev.funes.proto.v1.ErrorCode.INTERNAL);
      begun(producer).abort();
      begun(producer).commit();
    }
    assertThat(cluster.transactions.requests)
        .containsExactly("init", "abort 100", "abort 100", "commit 101");
  }

  @Test
  void anOlderNodeIsNamedAsTheCause() {
    cluster.transactions.implemented = false;
    assertThat(failure(this::producer)).hasMessageContaining("older version of Funes");
    try (Admin admin = Admin.open(cluster.config().build())) {
      assertThat(failure(admin.transactions()::list))
          .hasMessageContaining("older version of Funes");
    }
  }
}
