package dev.funes.kafka.log;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The batches that one connection has in flight. It completes those of a partition in order, and
 * turns a busy Raft group into backpressure, because Kafka clients do not expect that error.
 *
 * <p>A batch that was rejected as busy is certainly not written. Once no later batch of its
 * partition is in flight, and if none may have been written, it is retried here. Those batches
 * follow one at a time. A new batch for the partition waits meanwhile, and so does the connection.
 *
 * <p>Thread-safe. Results arrive on apply threads, so no call leaves this class under its lock.
 */
final class ProducePipeline implements AutoCloseable {
  private static final long BACKOFF_STEP_MILLIS = 10;
  private static final long BACKOFF_MILLIS_MAX = 100;

  private static final class Attempt {
    private final ProducedBatch batch;
    private final long retryUntilNanos;
    private final CompletableFuture<AppendResult> done = new CompletableFuture<>();
    private @Nullable AppendResult result; // Null while in flight.
    private int retries;
    private boolean resumesSequence;

    Attempt(ProducedBatch batch, long retryUntilNanos) {
      this.batch = batch;
      this.retryUntilNanos = retryUntilNanos;
    }
  }

  /** The batches of one partition, oldest first. */
  private static final class Lane {
    private final Queue<Attempt> attempts = new ArrayDeque<>();

    /** Set once a batch was rejected as busy. Completes when the lane is empty. */
    private @Nullable CompletableFuture<Void> drained;
  }

  private final Appender appender;
  private final Executor executor;
  private final LongSupplier nanos;
  private final Map<TopicPartition, Lane> lanes = new HashMap<>();
  private final SequenceGaps gaps;
  private volatile RequestContext context;
  private volatile boolean closed;

  ProducePipeline(
      Appender appender, RequestContext context, Executor executor, LongSupplier nanos) {
    this.appender = appender;
    this.context = context;
    this.executor = executor;
    this.nanos = nanos;
    this.gaps = new SequenceGaps(nanos);
  }

  /**
   * Appends a batch. The result never fails.
   *
   * @param retryMillis for how long to retry while the Raft group is busy
   * @param anotherFollows true if the next batch is for the same Raft group
   * @param queued runs when the batch has its place in the order; the next call must wait for it
   */
  CompletableFuture<AppendResult> append(
      ProducedBatch batch, long retryMillis, boolean anotherFollows, Runnable queued) {
    Attempt attempt =
        new Attempt(batch, nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(retryMillis));
    enter(attempt, anotherFollows, queued);
    return attempt.done;
  }

  /** Sets the origin of later appends. Its credential changes when the client logs in again. */
  void use(RequestContext current) {
    context = current;
  }

  /** Stops the retries, which could overtake what the client sends on its next connection. */
  @Override
  public void close() {
    closed = true;
    appender.close();
  }

  private void enter(Attempt attempt, boolean anotherFollows, Runnable queued) {
    CompletableFuture<Void> drained;
    synchronized (this) {
      Lane lane = lanes.computeIfAbsent(attempt.batch.partition(), _ -> new Lane());
      drained = lane.drained;
      if (drained == null) {
        // A batch in flight may be an earlier one of the same producer.
        attempt.resumesSequence = lane.attempts.isEmpty() && gaps.resumesSequence(attempt.batch);
        lane.attempts.add(attempt);
      }
    }
    if (drained == null) {
      send(attempt, anotherFollows, queued);
    } else {
      Runnable release = count(attempt);
      var _ =
          drained.thenRunAsync(
              () -> {
                enter(attempt, anotherFollows, queued);
                release.run();
              },
              executor);
    }
  }

  private void send(Attempt attempt, boolean anotherFollows, Runnable queued) {
    ProducedBatch batch = attempt.batch;
    AppendRequest request =
        AppendRequest.ofKafkaBatch(
            batch.partition().topic(),
            batch.partition().partition(),
            batch::single,
            anotherFollows,
            batch.bytes().remaining(),
            batch.transaction(),
            attempt.resumesSequence);
    var _ =
        appender.append(context, request, queued).thenAccept(result -> onResult(attempt, result));
  }

  private void onResult(Attempt attempt, AppendResult result) {
    List<Runnable> actions = new ArrayList<>(1);
    synchronized (this) {
      attempt.result = result;
      TopicPartition partition = attempt.batch.partition();
      Lane lane = lanes.get(partition);
      if (lane != null) {
        if (isBusy(result) && lane.drained == null) {
          lane.drained = new CompletableFuture<>();
        }
        advance(lane, actions);
        if (lane.attempts.isEmpty()) {
          lanes.remove(partition);
          CompletableFuture<Void> drained = lane.drained;
          if (drained != null) {
            actions.add(() -> drained.complete(null));
          }
        }
      }
    }
    actions.forEach(Runnable::run);
  }

  /** Completes the oldest batches, up to one that is in flight or will be retried. */
  private void advance(Lane lane, List<Runnable> actions) {
    while (!lane.attempts.isEmpty()) {
      Attempt head = lane.attempts.element();
      AppendResult result = head.result;
      if (result == null) {
        return;
      }
      if (isBusy(result) && !closed && nanos.getAsLong() - head.retryUntilNanos < 0) {
        if (lane.attempts.stream().anyMatch(each -> each.result == null)) {
          return;
        }
        if (lane.attempts.stream().allMatch(each -> isNotWritten(each.result))) {
          prepareRetry(lane, result);
          long delayMillis = Math.min(BACKOFF_STEP_MILLIS * head.retries++, BACKOFF_MILLIS_MAX);
          actions.add(() -> retry(head, result, delayMillis));
          return;
        }
      }
      lane.attempts.remove();
      AppendResult reported = gaps.report(head.batch, result);
      actions.add(() -> head.done.complete(reported));
    }
  }

  /** Later batches were out of sequence only because the first is missing, so they are retried. */
  private static void prepareRetry(Lane lane, AppendResult busy) {
    for (Attempt each : lane.attempts) {
      if (each.result instanceof AppendResult.Failed failed
          && SequenceGaps.isSequenceError(failed.error())) {
        each.result = busy;
      }
    }
    lane.attempts.element().result = null;
  }

  private void retry(Attempt attempt, AppendResult busy, long delayMillis) {
    Runnable release = count(attempt);
    CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, executor)
        .execute(() -> {
          if (closed) {
            onResult(attempt, busy);
          } else {
            send(attempt, false, () -> {});
          }
          release.run();
        });
  }

  /** Counts a batch that waits here as in flight, until the returned action runs. */
  private Runnable count(Attempt attempt) {
    int bytes = attempt.batch.bytes().remaining();
    context.connection().quota().begin(bytes);
    return () -> context.connection().quota().end(bytes);
  }

  private static boolean isBusy(AppendResult result) {
    return result instanceof AppendResult.Failed failed && failed.error().code() == ErrorCode.RETRY;
  }

  private static boolean isNotWritten(@Nullable AppendResult result) {
    return result instanceof AppendResult.Failed(BrokerError error, var _)
        && !error.code().mayHaveAppended();
  }
}
