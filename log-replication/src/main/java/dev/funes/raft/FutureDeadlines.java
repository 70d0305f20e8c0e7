package dev.funes.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes futures with a fallback value when they time out. All have the same timeout, so they
 * expire in insertion order and only the oldest needs a timer. {@link
 * CompletableFuture#completeOnTimeout} would wake a thread twice per future, to set and to cancel
 * its timer. Thread-safe.
 */
public final class FutureDeadlines<T> {

  /** The most completed futures that each insertion removes, so that they do not accumulate. */
  private static final int REMOVALS_PER_INSERT = 4;

  private record Waiting<T>(CompletableFuture<T> future, long untilNanos) {}

  private final long nanos;
  private final Supplier<T> fallback;
  private final ArrayDeque<Waiting<T>> waiting = new ArrayDeque<>();
  private boolean timerSet;

  /**
   * @param fallback supplies the fallback value. It runs on a shared thread, as do the futures'
   *     callbacks, so both must be fast
   */
  public FutureDeadlines(long millis, Supplier<T> fallback) {
    this.nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    this.fallback = fallback;
  }

  /** Starts the future's timeout, and returns the same future. */
  public CompletableFuture<T> watch(CompletableFuture<T> future) {
    if (future.isDone()) {
      return future;
    }
    synchronized (this) {
      for (int i = 0; i < REMOVALS_PER_INSERT && isDone(waiting.peek()); i++) {
        waiting.remove();
      }
      waiting.add(new Waiting<>(future, System.nanoTime() + nanos));
      if (!timerSet) {
        timerSet = true;
        scheduleExpiry(nanos);
      }
    }
    return future;
  }

  private static boolean isDone(@Nullable Waiting<?> first) {
    return first != null && first.future.isDone();
  }

  private void scheduleExpiry(long delayNanos) {
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS).execute(this::expire);
  }

  private void expire() {
    List<CompletableFuture<T>> expired = new ArrayList<>();
    synchronized (this) {
      long now = System.nanoTime();
      Waiting<T> first = waiting.peek();
      while (first != null && (first.future.isDone() || first.untilNanos - now <= 0)) {
        expired.add(waiting.remove().future);
        first = waiting.peek();
      }
      timerSet = first != null;
      if (first != null) {
        scheduleExpiry(first.untilNanos - now);
      }
    }
    for (CompletableFuture<T> future : expired) {
      if (!future.isDone()) {
        future.complete(fallback.get());
      }
    }
  }
}
