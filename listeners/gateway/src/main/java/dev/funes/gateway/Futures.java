package dev.funes.gateway;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Operations on futures that the parts of the gateway share. */
public final class Futures {
  /** How long an operation is repeated while the cluster is unavailable or the catalog changes. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final int BACKOFF_MILLIS_MAX = 200;

  private Futures() {}

  /** Returns the operation's future, which has failed if the operation threw. */
  public static <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> operation) {
    try {
      return operation.get();
    } catch (RuntimeException e) {
      return failedFuture(e);
    }
  }

  /** Repeats an operation, which must be safe to repeat, while it fails with UNAVAILABLE. */
  public static <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> operation) {
    return retry(operation, System.nanoTime() + RETRY_NANOS, 2);
  }

  public static boolean failedWith(Throwable failure, ErrorCode code) {
    return Errors.unwrap(failure) instanceof BrokerException e && e.error().code() == code;
  }

  /** Treats a failure that has the code as a success. */
  public static CompletableFuture<Void> ignoring(ErrorCode code, CompletableFuture<?> future) {
    return future.handle(
        (_, failure) -> {
          if (failure != null && !failedWith(failure, code)) {
            throw new CompletionException(Errors.unwrap(failure));
          }
          return null;
        });
  }

  /** Completes after all of the futures, and fails if one of them has failed. */
  public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  /** Completes after the future, also if that fails. */
  public static CompletableFuture<Void> ended(CompletableFuture<?> future) {
    return future.handle((_, _) -> null);
  }

  private static <T> CompletableFuture<T> retry(
      Supplier<CompletableFuture<T>> operation, long deadlineNanos, int backoffMillis) {
    return call(operation)
        .exceptionallyCompose(
            failure -> {
              GatewayException cause = GatewayException.from(failure);
              if (cause.kind() != GatewayException.Kind.UNAVAILABLE
                  || System.nanoTime() - deadlineNanos > 0) {
                return failedFuture(
                    Errors.unwrap(failure) instanceof BrokerException ? failure : cause);
              }
              // Random, so that nodes that compete for a catalog entry take turns.
              int delay = 1 + ThreadLocalRandom.current().nextInt(backoffMillis);
              int next = Math.min(2 * backoffMillis, BACKOFF_MILLIS_MAX);
              return CompletableFuture.runAsync(
                      () -> {},
                      CompletableFuture.delayedExecutor(
                          delay, TimeUnit.MILLISECONDS, Runnable::run))
                  .thenCompose(_ -> retry(operation, deadlineNanos, next));
            });
  }
}
