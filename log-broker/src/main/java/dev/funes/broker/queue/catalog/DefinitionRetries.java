package dev.funes.broker.queue.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.cluster.Catalog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Retries a change of a queue until it no longer conflicts with concurrent ones. Thread-safe. */
final class DefinitionRetries {
  /** The pauses between them add up to 6.5 s, which outlasts an election. */
  private static final int ATTEMPTS_MAX = 13;

  private final CatalogApi catalog;

  /** One attempt at a change. The result is empty after a conflict with a concurrent change. */
  interface Attempt<T> {
    CompletableFuture<Optional<T>> make(Catalog current);
  }

  DefinitionRetries(CatalogApi catalog) {
    this.catalog = catalog;
  }

  /**
   * @param detectsStaleness true if the change would conflict with any newer state that matters to
   *     it. Its first attempt then needs no read barrier
   */
  <T> CompletableFuture<T> run(BooleanSupplier detectsStaleness, Attempt<T> attempt) {
    return attemptWithoutBarrier(detectsStaleness, attempt)
        .thenCompose(
            result -> result.isPresent() ? completedFuture(result.get()) : repeat(attempt, 1));
  }

  private <T> CompletableFuture<Optional<T>> attemptWithoutBarrier(
      BooleanSupplier detectsStaleness, Attempt<T> attempt) {
    if (!detectsStaleness.getAsBoolean()) {
      return completedFuture(Optional.empty());
    }
    try {
      return attempt
          .make(catalog.current())
          .exceptionallyCompose(failure ->
              switch (BrokerErrors.from(failure).code()) {
                case DISK_FULL, LIMIT_EXCEEDED -> completedFuture(Optional.empty());
                default -> CompletableFuture.failedFuture(failure);
              });
    } catch (BrokerException _) {
      return completedFuture(Optional.empty()); // A rejection counts only after a barrier.
    }
  }

  private <T> CompletableFuture<T> repeat(Attempt<T> attempt, int number) {
    return catalog
        .sync()
        .thenCompose(attempt::make)
        .thenCompose(result -> {
          if (result.isPresent()) {
            return completedFuture(result.get());
          }
          if (number == ATTEMPTS_MAX) {
            throw new BrokerException(
                BrokerErrors.unavailable(
                    "the queue was not changed, because it is being changed concurrently or a partition of its topic has no leader"));
          }
          return new CompletableFuture<Integer>()
              .completeOnTimeout(number + 1, 10L * number * number, TimeUnit.MILLISECONDS)
              .thenCompose(next -> repeat(attempt, next));
        });
  }
}
