package dev.funes.gateway.pubsub;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.gateway.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers share a read. Each gets the result of one that started after its call. Thread-safe.
 */
public final class SharedCall<T> {
  private final Supplier<CompletableFuture<T>> read;

  // Guarded by this.
  private CompletableFuture<Void> ended = completedFuture(null);
  private @Nullable CompletableFuture<T> waiting;

  public SharedCall(Supplier<CompletableFuture<T>> read) {
    this.read = read;
  }

  public CompletableFuture<T> call() {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    CompletableFuture<Void> previous;
    CompletableFuture<T> result;
    synchronized (this) {
      if (waiting != null) {
        return waiting;
      }
      previous = ended;
      result = turn.thenCompose(_ -> start());
      waiting = result;
      ended = Futures.ended(result);
    }
    var _ = previous.thenRun(() -> turn.complete(null));
    return result;
  }

  private CompletableFuture<T> start() {
    synchronized (this) {
      waiting = null;
    }
    return read.get();
  }
}
