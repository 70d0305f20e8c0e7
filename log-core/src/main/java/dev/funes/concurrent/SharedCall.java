package dev.funes.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets many callers share few runs of an operation, such as a read barrier. One run is in flight at
 * a time, and each caller gets the result of a run that started after its call. Thread-safe.
 */
public final class SharedCall<T> {
  private final Supplier<CompletableFuture<T>> operation;
  private final Duration pause;

  // Guarded by this.
  private final List<CompletableFuture<T>> waiting = new ArrayList<>();
  private boolean busy;

  public SharedCall(Supplier<CompletableFuture<T>> operation) {
    this(operation, Duration.ZERO);
  }

  /** Creates a call that pauses between the end of one run and the start of the next. */
  public SharedCall(Supplier<CompletableFuture<T>> operation, Duration pause) {
    this.operation = operation;
    this.pause = pause;
  }

  /** Returns a future that the caller may cancel without affecting other callers. */
  public CompletableFuture<T> call() {
    CompletableFuture<T> result = new CompletableFuture<>();
    synchronized (this) {
      waiting.add(result);
      if (busy) {
        return result;
      }
      busy = true;
    }
    runNext();
    return result;
  }

  private void runNext() {
    List<CompletableFuture<T>> callers;
    synchronized (this) {
      if (waiting.isEmpty()) {
        busy = false;
        return;
      }
      callers = List.copyOf(waiting);
      waiting.clear();
    }
    var _ =
        CompletableFuture.completedFuture(operation)
            .thenCompose(Supplier::get)
            .whenComplete((value, failure) -> {
              if (!pause.isZero()) { // Slow callbacks must not lengthen the pause.
                CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS)
                    .execute(this::runNext);
              }
              callers.forEach(caller -> Futures.into(caller).accept(value, failure));
              if (pause.isZero()) {
                runNext();
              }
            });
  }
}
