package dev.funes.cli.produce;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of a source and ensures that each is acknowledged or reported as failed.
 *
 * <p>One thread sends. Another calls {@link #interrupt}, possibly while the sender is blocked in an
 * uninterruptible read. The sender therefore locks per record, and the thread that sets {@link
 * #finished} first closes the producer and prints the summary.
 */
final class SourceSender {
  private static final Duration INTERRUPTED_CLOSE = Duration.ofSeconds(8);
  private static final Duration INTERRUPTED_REPORT = Duration.ofSeconds(5);

  private final Producer producer;
  private final RecordTemplate template;
  private final ProduceReport report;
  private final OffsetReport offsets;
  private final AcknowledgementCounter acknowledgements;
  private final ReentrantLock sending = new ReentrantLock();
  private final AtomicBoolean finished = new AtomicBoolean();
  // Guarded by sending, like the two that follow.
  private boolean stopped;
  private long sentRecords;
  private long lastLine;
  private @Nullable IOException inputFailure;

  SourceSender(
      Producer producer, RecordTemplate template, ProduceReport report, OffsetReport offsets) {
    this.producer = producer;
    this.template = template;
    this.report = report;
    this.offsets = offsets;
    this.acknowledgements = new AcknowledgementCounter(template.topic().partitionCount());
  }

  /** Sends until the source ends, a record fails or the command is interrupted. */
  void sendAll(RecordSource source) {
    try {
      InputRecord record = source.next();
      while (record != null && acknowledgements.firstFailure() == null && send(record)) {
        report.progress(acknowledgements);
        record = source.next();
      }
    } catch (IOException e) {
      // Earlier records are still delivered.
      inputFailure = e;
    }
  }

  private boolean send(InputRecord record) throws BadInputException {
    ProducerRecord sent = template.recordToSend(record, template.target(record));
    long line = record.lineNumber();
    CompletableFuture<RecordPosition> future;
    sending.lock();
    try {
      if (stopped) {
        return false;
      }
      int bytes = RecordTemplate.bytes(record);
      future = producer.send(sent);
      // The callback counts every outcome, so its future is not needed.
      var _ =
          future.whenComplete(
              (position, failure) -> acknowledgements.completed(line, bytes, position, failure));
      sentRecords++;
      lastLine = line;
    } finally {
      sending.unlock();
    }
    offsets.add(line, future);
    return true;
  }

  /** Waits for all acknowledgements and prints the summary. */
  void finish() {
    if (finished.compareAndSet(false, true)) {
      producer.close();
      offsets.close();
      report.done(acknowledgements, sentRecords);
    }
  }

  /**
   * Stops sending, waits briefly for in-flight records and prints how to resume. Returns false if
   * the sender is already finishing, in which case the caller should wait for it.
   */
  boolean interrupt() {
    boolean locked = false;
    try {
      locked = sending.tryLock(INTERRUPTED_CLOSE.toMillis(), TimeUnit.MILLISECONDS);
      stopped = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (locked) {
        sending.unlock();
      }
    }
    if (finished.compareAndSet(false, true)) {
      producer.close(INTERRUPTED_CLOSE);
      offsets.close(INTERRUPTED_REPORT);
      report.interrupted(acknowledgements, sentRecords, lastLine);
      return true;
    }
    return false;
  }

  /** How many records were acknowledged, as a clause for an error message. */
  String written() {
    return acknowledgements.written();
  }

  /** Returns the failure, or null if all records were delivered. The unit is "line" or "value". */
  @Nullable CommandFailure failure(String unit) {
    AcknowledgementCounter.Failed failed = acknowledgements.firstFailure();
    if (failed != null) {
      CommandFailure cause = CommandFailures.explain(failed.cause());
      long unconfirmed = sentRecords - acknowledgements.records();
      return new CommandFailure(
          cause.exitCode(),
          "%s %d: %s; %s and %d not acknowledged; stopped after %s %d"
              .formatted(
                  unit,
                  failed.lineNumber(),
                  cause.getMessage(),
                  written(),
                  unconfirmed,
                  unit,
                  lastLine),
          cause.hint(),
          failed.cause());
    }
    if (inputFailure instanceof BadInputException bad) {
      return new CommandFailure(
          ExitCode.USAGE,
          "%s %d: %s; %s".formatted(unit, bad.lineNumber(), bad.getMessage(), written()),
          null,
          bad);
    }
    if (inputFailure != null && inputFailure.getCause() instanceof FunesException encoding) {
      CommandFailure cause = CommandFailures.explain(encoding);
      return new CommandFailure(
          cause.exitCode(),
          "cannot encode the input: %s; %s".formatted(cause.getMessage(), written()),
          cause.hint(),
          encoding);
    }
    if (inputFailure != null) {
      return new CommandFailure(
          ExitCode.FAILED,
          "cannot read the input: %s; %s".formatted(inputFailure.getMessage(), written()),
          null,
          inputFailure);
    }
    return null;
  }
}
