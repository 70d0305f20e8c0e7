package dev.funes.broker.queue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Combines futures. */
final class Futures {
  private Futures() {}

  /** Waits for all futures, and fails if one has failed. */
  static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }

  /** Waits for all futures, and never fails. */
  static CompletableFuture<Void> ended(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null);
  }

  /** Turns an exception of the operation into a failed future. */
  static <T> CompletableFuture<T> of(Supplier<CompletableFuture<T>> operation) {
    try {
      return operation.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  static <T> CompletableFuture<T> failed(BrokerError error) {
    return CompletableFuture.failedFuture(new BrokerException(error));
  }

  /** Passes the outcome of a future on to another, which its caller may have cancelled. */
  static <T> BiConsumer<T, @Nullable Throwable> into(CompletableFuture<T> result) {
    return (value, failure) -> {
      if (failure == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(failure);
      }
    };
  }

  static void cancel(CompletableFuture<?> future) {
    if (!future.isDone()) {
      future.cancel(false);
    }
  }
}
