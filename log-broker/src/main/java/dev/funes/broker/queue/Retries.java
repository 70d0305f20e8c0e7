package dev.funes.broker.queue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats operations while leadership moves. Thread-safe. */
final class Retries {
  /** Long enough for an election. */
  static final long MILLIS_MAX = 6_000;

  private static final long FIRST_DELAY_MILLIS = 10;
  private static final long DELAY_MILLIS_MAX = 250;

  private final Executor executor;

  Retries(Executor executor) {
    this.executor = executor;
  }

  Executor executor() {
    return executor;
  }

  /** True if the same request may succeed later. */
  static boolean isTransient(BrokerError error) {
    return switch (error.code()) {
      case NOT_LEADER, RETRY, UNAVAILABLE, UNKNOWN_OUTCOME -> true;
      default -> false;
    };
  }

  /** Completes on the executor. */
  CompletableFuture<Void> pause(long millis) {
    return CompletableFuture.runAsync(
        () -> {}, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor));
  }

  <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> operation) {
    return run(MILLIS_MAX, operation);
  }

  /**
   * Runs an operation that is safe to repeat. If no attempt succeeds and one had an unknown
   * outcome, the result fails with that error. It never fails with NOT_LEADER, because a client
   * gains nothing from asking another node.
   */
  <T> CompletableFuture<T> run(long millisMax, Supplier<CompletableFuture<T>> operation) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    return attempt(operation, deadline, FIRST_DELAY_MILLIS, null);
  }

  /** Runs one change on each of several leaders. If only some succeed, the outcome is unknown. */
  <Q, R> CompletableFuture<List<R>> changeAll(
      List<Q> requests, Function<Q, CompletableFuture<R>> change) {
    List<CompletableFuture<R>> calls =
        requests.stream().map(request -> run(() -> change.apply(request))).toList();
    return Futures.all(calls)
        .exceptionallyCompose(
            failure -> {
              BrokerError error = Errors.from(failure);
              boolean partly = !calls.stream().allMatch(Retries::wasRejected);
              return Futures.failed(
                  partly && error.code() != ErrorCode.UNKNOWN_OUTCOME
                      ? Errors.unknownOutcome("not every partition was changed: " + error.message())
                      : error);
            });
  }

  private static boolean wasRejected(CompletableFuture<?> call) {
    return call.isCompletedExceptionally()
        && Errors.from(call.exceptionNow()).code() != ErrorCode.UNKNOWN_OUTCOME;
  }

  private <T> CompletableFuture<T> attempt(
      Supplier<CompletableFuture<T>> operation,
      long deadline,
      long delayMillis,
      @Nullable BrokerError earlierUnknown) {
    return Futures.of(operation)
        .exceptionallyCompose(
            failure -> {
              BrokerError error = Errors.from(failure);
              BrokerError unknown =
                  error.code() == ErrorCode.UNKNOWN_OUTCOME ? error : earlierUnknown;
              if (isTransient(error) && System.nanoTime() - deadline < 0) {
                long next = Math.min(2 * delayMillis, DELAY_MILLIS_MAX);
                return pause(delayMillis)
                    .thenCompose(_ -> attempt(operation, deadline, next, unknown));
              }
              if (unknown != null) {
                return Futures.failed(unknown);
              }
              return Futures.failed(
                  error.code() == ErrorCode.NOT_LEADER
                      ? Errors.unavailable("a partition of the queue has no leader")
                      : error);
            });
  }
}
