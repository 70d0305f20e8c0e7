package dev.funes.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives futures an answer when nobody else has in time. All have the same time, so they are in the
 * order in which it is up, and one timer for the first is enough; {@link
 * CompletableFuture#completeOnTimeout} has one for each, and wakes a thread to set it and again to
 * take it back. Any thread.
 */
public final class FutureDeadlines<T> {

  /** Looked at with each new future, so that those that are done do not pile up. */
  private static final int DROPPED_AT_ONCE = 4;

  private record Waiting<T>(CompletableFuture<T> future, long untilNanos) {}

  private final long nanos;
  private final Supplier<T> late;
  private final ArrayDeque<Waiting<T>> waiting = new ArrayDeque<>();
  private boolean timed;

  /**
   * @param late makes the answer; on a thread that other tasks share, so it must be quick, like
   *     whatever hangs on the futures
   */
  public FutureDeadlines(long millis, Supplier<T> late) {
    this.nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    this.late = late;
  }

  /** From now on the future has its time. Returns it. */
  public CompletableFuture<T> watch(CompletableFuture<T> future) {
    if (future.isDone()) {
      return future;
    }
    synchronized (this) {
      for (int i = 0; i < DROPPED_AT_ONCE && isDone(waiting.peek()); i++) {
        waiting.remove();
      }
      waiting.add(new Waiting<>(future, System.nanoTime() + nanos));
      if (!timed) {
        timed = true;
        lookIn(nanos);
      }
    }
    return future;
  }

  private static boolean isDone(@Nullable Waiting<?> first) {
    return first != null && first.future.isDone();
  }

  private void lookIn(long delayNanos) {
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS).execute(this::look);
  }

  private void look() {
    List<CompletableFuture<T>> expired = new ArrayList<>();
    synchronized (this) {
      long now = System.nanoTime();
      Waiting<T> first = waiting.peek();
      while (first != null && (first.future.isDone() || first.untilNanos - now <= 0)) {
        expired.add(waiting.remove().future);
        first = waiting.peek();
      }
      timed = first != null;
      if (first != null) {
        lookIn(first.untilNanos - now);
      }
    }
    for (CompletableFuture<T> future : expired) {
      if (!future.isDone()) {
        future.complete(late.get());
      }
    }
  }
}
