package dev.funes.concurrent;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Combines futures. */
public final class Futures {
  private Futures() {}

  /** Returns the operation's future, which has failed if the operation threw. */
  public static <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> operation) {
    try {
      return operation.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Completes after all of the futures, and fails if one of them has failed. */
  public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  /** Like {@link #all}, but with the results in the order of the futures. */
  public static <T> CompletableFuture<List<T>> results(List<CompletableFuture<T>> futures) {
    return all(futures).thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }

  /** Completes after the future, and never fails. */
  public static CompletableFuture<Void> ended(CompletableFuture<?> future) {
    return future.handle((_, _) -> null);
  }

  /** Completes after all of the futures, and never fails. */
  public static CompletableFuture<Void> allEnded(
      Collection<? extends CompletableFuture<?>> futures) {
    return ended(all(futures));
  }

  /** Forwards the outcome of a future to another, which its caller may have cancelled. */
  public static <T> BiConsumer<T, @Nullable Throwable> into(CompletableFuture<T> result) {
    return (value, failure) -> {
      if (failure == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(failure);
      }
    };
  }

  public static void cancel(CompletableFuture<?> future) {
    if (!future.isDone()) {
      future.cancel(false);
    }
  }
}
