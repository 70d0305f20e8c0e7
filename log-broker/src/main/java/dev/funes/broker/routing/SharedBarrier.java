package dev.funes.broker.routing;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets any number of callers share few read barriers. Each caller gets the result of a barrier that
 * started after its call. One barrier runs at a time, with a pause before the next.
 */
final class SharedBarrier<T> {
  private static final int PAUSE_MILLIS = 20;

  private final Supplier<CompletableFuture<T>> barrier;
  private final Executor afterPause;

  // Guarded by this.
  private boolean busy;
  private @Nullable CompletableFuture<T> waiting;

  SharedBarrier(Supplier<CompletableFuture<T>> barrier) {
    this.barrier = barrier;
    this.afterPause = CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  CompletableFuture<T> await() {
    CompletableFuture<T> result;
    synchronized (this) {
      if (waiting == null) {
        waiting = new CompletableFuture<>();
      }
      result = waiting.copy();
      if (busy) {
        return result;
      }
      busy = true;
    }
    runNext();
    return result;
  }

  private void runNext() {
    CompletableFuture<T> callers;
    synchronized (this) {
      callers = waiting;
      waiting = null;
      busy = callers != null;
    }
    if (callers == null) {
      return;
    }
    var _ =
        CompletableFuture.completedFuture(barrier)
            .thenCompose(Supplier::get)
            .whenComplete(
                (value, failure) -> {
                  afterPause.execute(this::runNext);
                  if (failure == null) {
                    callers.complete(value);
                  } else {
                    callers.completeExceptionally(failure);
                  }
                });
  }
}
