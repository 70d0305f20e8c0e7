package dev.funes.broker;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.TaskClock;
import dev.funes.state.StateClosedException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an operation for a limited time, for example while leadership moves. Thread-safe.
 *
 * <p>An attempt that was rejected without effect is always repeated. One whose outcome is unknown
 * is repeated only if the caller declares the operation idempotent. If no later attempt succeeds,
 * the operation fails with that unknown outcome, because a later error does not prove that nothing
 * changed.
 */
public final class Retry {
  private static final Backoff BACKOFF_MILLIS = new Backoff(8, 200);

  private final long millisMax;
  private final Executor executor;
  private final TaskClock clock;
  private final Predicate<Throwable> alsoTransient;
  private final BooleanSupplier stopped;

  private Retry(
      long millisMax,
      Executor executor,
      TaskClock clock,
      Predicate<Throwable> alsoTransient,
      BooleanSupplier stopped) {
    this.millisMax = millisMax;
    this.executor = executor;
    this.clock = clock;
    this.alsoTransient = alsoTransient;
    this.stopped = stopped;
  }

  /** No attempt starts after the time limit. Repeated attempts run on a timer thread. */
  public static Retry forMillis(long millisMax) {
    return new Retry(millisMax, Runnable::run, TaskClock.SYSTEM, _ -> false, () -> false);
  }

  public Retry withMillisMax(long millis) {
    return new Retry(millis, executor, clock, alsoTransient, stopped);
  }

  /** Runs repeated attempts on the executor. */
  public Retry on(Executor threads) {
    return new Retry(millisMax, threads, clock, alsoTransient, stopped);
  }

  /** Takes the time, the pauses and their jitter from this clock, except in blocking calls. */
  public Retry timedBy(TaskClock time) {
    return new Retry(millisMax, executor, time, alsoTransient, stopped);
  }

  /** Treats further failures as transient. */
  public Retry alsoAfter(Predicate<Throwable> failures) {
    return new Retry(millisMax, executor, clock, alsoTransient.or(failures), stopped);
  }

  /** Repeats nothing once the condition holds. */
  public Retry until(BooleanSupplier condition) {
    return new Retry(millisMax, executor, clock, alsoTransient, condition);
  }

  public Executor executor() {
    return executor;
  }

  /** Completes on the executor. */
  public CompletableFuture<Void> pause(long millis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    return CompletableFuture.runAsync(
        () -> {}, task -> clock.schedule(nanos, () -> executor.execute(task)));
  }

  /** Runs an operation that may safely take effect twice. */
  public <T> CompletableFuture<T> idempotent(Supplier<CompletableFuture<T>> operation) {
    return idempotentAttempts(_ -> operation.get());
  }

  /**
   * Like {@link #idempotent}. Each attempt is told whether an earlier one may have taken effect.
   */
  public <T> CompletableFuture<T> idempotentAttempts(
      Function<Boolean, CompletableFuture<T>> attempt) {
    return new Attempts(true).run(attempt);
  }

  /** Runs an operation that must take effect at most once. */
  public <T> CompletableFuture<T> nonIdempotent(Supplier<CompletableFuture<T>> operation) {
    return new Attempts(false).run(_ -> operation.get());
  }

  /**
   * Like {@link #nonIdempotent}, but runs every attempt on the calling thread, and throws the last
   * error unchanged.
   */
  public <T> T nonIdempotentBlocking(Supplier<T> operation) {
    Attempts attempts = new Attempts(false);
    while (true) {
      try {
        return operation.get();
      } catch (BrokerException e) {
        try {
          Thread.sleep(attempts.pauseMillisAfter(e).orElseThrow(() -> e));
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  /** Returns null for a failure that is a fault of the node, or that the broker does not know. */
  private static @Nullable BrokerError errorOf(Throwable failure) {
    Throwable cause = BrokerErrors.unwrap(failure);
    return cause instanceof BrokerException || cause instanceof StateClosedException
        ? BrokerErrors.from(cause)
        : null;
  }

  /** The attempts of one operation, which never overlap. */
  private final class Attempts {
    private final boolean idempotent;
    private final long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    private long backoffMillis;
    private @Nullable BrokerError unknown;

    Attempts(boolean idempotent) {
      this.idempotent = idempotent;
    }

    <T> CompletableFuture<T> run(Function<Boolean, CompletableFuture<T>> attempt) {
      CompletableFuture<T> result;
      try {
        result = attempt.apply(unknown != null);
      } catch (RuntimeException e) {
        result = failedFuture(e);
      }
      return result.exceptionallyCompose(failure -> {
        OptionalLong millis = pauseMillisAfter(failure);
        return millis.isEmpty()
            ? giveUp(failure)
            : pause(millis.getAsLong())
                .thenCompose(_ -> stopped.getAsBoolean() ? giveUp(failure) : run(attempt));
      });
    }

    /** Empty if the operation must not be repeated. */
    OptionalLong pauseMillisAfter(Throwable failure) {
      BrokerError error = errorOf(failure);
      boolean repeats =
          switch (error == null ? ErrorCode.Category.FINAL : error.code().category()) {
            case TRANSIENT -> true;
            case UNKNOWN_OUTCOME -> {
              unknown = error;
              yield idempotent;
            }
            case FINAL -> alsoTransient.test(failure);
          };
      backoffMillis = BACKOFF_MILLIS.next(backoffMillis);
      // Random, so that nodes that compete for a catalog entry take turns.
      long millis =
          Math.max(
              1 + clock.jitter((int) backoffMillis), error == null ? 0 : error.retryAfterMillis());
      boolean inTime = millis <= TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanos());
      return repeats && inTime && !stopped.getAsBoolean()
          ? OptionalLong.of(millis)
          : OptionalLong.empty();
    }

    /** Never fails with NOT_LEADER, because a client gains nothing from asking another node. */
    private <T> CompletableFuture<T> giveUp(Throwable failure) {
      if (unknown != null) {
        return failedFuture(new BrokerException(unknown));
      }
      BrokerError error = errorOf(failure);
      return failedFuture(
          error != null && error.code() == ErrorCode.NOT_LEADER
              ? new BrokerException(
                  BrokerErrors.unavailable("a Raft group that the request needs has no leader"))
              : failure);
    }
  }
}
