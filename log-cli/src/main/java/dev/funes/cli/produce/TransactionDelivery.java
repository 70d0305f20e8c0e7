package dev.funes.cli.produce;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.RecordPosition;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionAbortedException;
import dev.funes.client.TransactionalProducer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Writes the whole input in one transaction, or nothing.
 *
 * <p>One thread delivers. {@link #interrupt} comes from another one, while the first may be blocked
 * in a read. The thread that sets {@link #ending} first ends the transaction.
 */
final class TransactionDelivery {
  /**
   * Ctrl-C also kills the writer of a pipe, and the end of the input can arrive before the JVM
   * reports the signal. Without this wait, the truncated input would be committed.
   */
  private static final Duration SIGNAL_DELAY = Duration.ofMillis(250);

  private static final String ABORTED = "; the transaction was aborted, and nothing was committed";

  private final TransactionalProducer producer;
  private final Transaction transaction;
  private final RecordTemplate template;
  private final String unit;
  private final ProduceReport report;
  private final HeldReport held;
  private final AcknowledgementCounter acknowledgements;
  private final AtomicBoolean ending = new AtomicBoolean();
  private volatile boolean failed;

  TransactionDelivery(
      TransactionalProducer producer,
      RecordTemplate template,
      String unit,
      ProduceReport report,
      HeldReport held) {
    this.producer = producer;
    this.transaction = producer.begin();
    this.template = template;
    this.unit = unit;
    this.report = report;
    this.held = held;
    this.acknowledgements = new AcknowledgementCounter(template.topic().partitionCount());
  }

  /**
   * Sends and commits the input, and closes the producer.
   *
   * @param mayBePipe whether another process may be writing the input
   * @return what was committed, or null if {@link #interrupt} aborted the transaction
   */
  @Nullable AcknowledgementCounter deliver(RecordSource source, boolean mayBePipe) {
    RuntimeException failure = null;
    try {
      sendAll(source, mayBePipe);
    } catch (RuntimeException e) {
      failure = e; // An interrupt causes one too, by ending the transaction.
    }
    if (!ending.compareAndSet(false, true)) {
      return null;
    }
    report.clear();
    try (producer) {
      if (failure != null) {
        throw failure;
      }
      commit();
    }
    return acknowledgements;
  }

  private void sendAll(RecordSource source, boolean mayBePipe) {
    try {
      InputRecord record;
      while (!failed && (record = source.next()) != null) {
        send(record);
        report.progress(acknowledgements);
      }
    } catch (BadInputException e) {
      String message = "%s %d: %s".formatted(unit, e.lineNumber(), e.getMessage());
      throw new CommandFailure(ExitCode.USAGE, message + ABORTED, null, e);
    } catch (IOException e) {
      String message = "cannot read the input: " + e.getMessage();
      throw new CommandFailure(ExitCode.FAILED, message + ABORTED, null, e);
    }
    transaction.flush();
    if (!held.finish()) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot write the report to a temporary file" + ABORTED);
    }
    if (mayBePipe) {
      awaitSignal();
    }
  }

  private void send(InputRecord record) throws BadInputException {
    long line = record.lineNumber();
    int bytes = RecordTemplate.bytes(record);
    CompletableFuture<RecordPosition> sent =
        transaction.send(template.recordToSend(record, template.target(record)));
    var _ =
        sent.whenComplete((position, failure) -> {
          // Other records fail as a result of the first, and their lines are not at fault.
          if (!(failure instanceof TransactionAbortedException)) {
            acknowledgements.completed(line, bytes, position, failure);
          }
          if (failure != null) {
            failed = true;
          }
        });
    held.offsets().add(line, sent);
  }

  private static void awaitSignal() {
    try {
      Thread.sleep(SIGNAL_DELAY);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted" + ABORTED, null, e);
    }
  }

  /** After a failed record, the commit aborts and throws. */
  private void commit() {
    try {
      transaction.commit();
    } catch (TransactionAbortedException e) {
      throw aborted(e);
    } catch (FunesException unknown) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "%s; check with: funes transaction describe %s"
              .formatted(unknown.getMessage(), Hints.quoted(producer.transactionalId())),
          null,
          unknown);
    }
  }

  private CommandFailure aborted(TransactionAbortedException aborted) {
    if (aborted.code() == ErrorCode.TRANSACTION_ABORTED) {
      return new CommandFailure(
          ExitCode.CONFLICT,
          aborted.getMessage() + "; nothing was committed",
          "if the input needs more time, set --transaction-timeout",
          aborted);
    }
    AcknowledgementCounter.Failed first = acknowledgements.firstFailure();
    String where =
        first == null || aborted.code() == ErrorCode.PRODUCER_FENCED
            ? ""
            : "%s %d: ".formatted(unit, first.lineNumber());
    CommandFailure cause =
        CommandFailures.explain(aborted.getCause() == null ? aborted : aborted.getCause());
    return new CommandFailure(
        cause.exitCode(), where + cause.getMessage() + ABORTED, cause.hint(), aborted);
  }

  /** Aborts the transaction. Returns false if the delivering thread is already ending it. */
  boolean interrupt() {
    if (!ending.compareAndSet(false, true)) {
      report.interruptedWhileEnding(producer.transactionalId());
      return false;
    }
    producer.close();
    report.aborted();
    return true;
  }
}
