package dev.funes.cli.queue;

import dev.funes.cli.common.ShellCommand;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.QueueRecord;
import dev.funes.client.SettleOutcome;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command of {@code --exec} for each record, on one thread each, and settles the record.
 */
final class ExecWorkers {
  private static final long TICK_MILLIS = 50;
  private static final Duration GRACE = Duration.ofSeconds(4);
  private static final Duration KILL_WAIT = Duration.ofSeconds(1);

  private final String queue;
  private final ExecOptions options;
  private final OutputStream out;
  private final PrintWriter err;
  private final QueueIntake intake;
  private final Function<List<QueueRecord>, List<ConsumedRecord>> decoder;
  private final Semaphore slots;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();
  private volatile @Nullable IOException failure;
  private volatile boolean aborted;

  ExecWorkers(
      String queue,
      ExecOptions options,
      OutputStream out,
      PrintWriter err,
      QueueIntake intake,
      Function<List<QueueRecord>, List<ConsumedRecord>> decoder) {
    this.queue = queue;
    this.options = options;
    this.out = out;
    this.err = err;
    this.intake = intake;
    this.decoder = decoder;
    this.slots = new Semaphore(options.concurrency());
  }

  /** Returns when the intake has ended and no command is running. */
  void run() throws IOException, InterruptedException {
    try {
      while (intake.isOpen() && failure == null) {
        if (slots.tryAcquire(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
          startNext();
        }
      }
      while (!isStopping() && !awaitIdle(Duration.ofMillis(TICK_MILLIS))) {
        // The last commands may take any time.
      }
    } finally {
      stop();
    }
    IOException first = failure;
    if (first != null) {
      throw first;
    }
  }

  /** Passes the caller's slot on to a new worker, or frees it. */
  private void startNext() {
    boolean started = false;
    try {
      for (QueueRecord record : intake.next(1)) {
        byte[] input = decoder.apply(List.of(record)).getFirst().record().value();
        // Reading from a process blocks the thread's carrier, so these are platform threads.
        Thread.ofPlatform().daemon().start(() -> work(record, input));
        started = true;
      }
    } finally {
      if (!started) {
        slots.release();
      }
    }
  }

  private void work(QueueRecord record, byte @Nullable [] input) {
    try {
      if (isStopping()) {
        var _ = record.release();
      } else {
        settle(record, execute(record, input));
      }
    } catch (IOException e) {
      failure = e;
      var _ = record.release();
    } catch (InterruptedException e) {
      var _ = record.release();
    } finally {
      slots.release();
    }
  }

  private int execute(QueueRecord record, byte @Nullable [] input)
      throws IOException, InterruptedException {
    Process process = RecordCommand.start(options.command(), queue, record, input);
    running.add(process);
    try {
      process.getInputStream().transferTo(out);
      return process.waitFor();
    } finally {
      running.remove(process);
      if (process.isAlive()) {
        ShellCommand.kill(process);
      }
    }
  }

  private void settle(QueueRecord record, int exitCode) throws InterruptedException {
    String problem = "the command exited with code " + exitCode;
    CompletableFuture<SettleOutcome> outcome;
    // A command that was told to stop may exit with 0 although it has not finished.
    if (aborted || (exitCode != 0 && ShellCommand.wasStopped(exitCode, this::isStopping))) {
      outcome = record.release();
    } else if (exitCode == 0) {
      outcome = record.ack();
    } else if (options.rejects(exitCode)) {
      report(record, problem + "; rejecting the record");
      outcome = record.reject(problem);
    } else {
      report(record, problem);
      outcome = record.nack(options.retryDelay());
    }
    var _ =
        outcome.thenAccept(result -> {
          if (result == SettleOutcome.LEASE_LOST) {
            report(record, "the lease ended before the command did");
          }
        });
  }

  private void report(QueueRecord record, String message) {
    err.println(
        "record %d:%d, delivery %d: %s"
            .formatted(record.partition(), record.offset(), record.deliveryCount(), message));
    err.flush();
  }

  private boolean isStopping() {
    return failure != null || intake.isInterrupted();
  }

  private void stop() throws InterruptedException {
    if (awaitIdle(GRACE)) {
      return;
    }
    aborted = true;
    List<ProcessHandle> all =
        running.stream()
            .flatMap(each -> Stream.concat(Stream.of(each.toHandle()), each.descendants()))
            .toList();
    all.forEach(ProcessHandle::destroy);
    awaitIdle(KILL_WAIT);
    running.forEach(ShellCommand::kill);
    all.forEach(ProcessHandle::destroyForcibly);
    awaitIdle(KILL_WAIT);
  }

  private boolean awaitIdle(Duration timeout) throws InterruptedException {
    boolean idle =
        slots.tryAcquire(options.concurrency(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    if (idle) {
      slots.release(options.concurrency());
    }
    return idle;
  }
}
