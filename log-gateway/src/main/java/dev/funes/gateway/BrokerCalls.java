package dev.funes.gateway;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Retry;
import dev.funes.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Retries the gateway's calls to the broker, and classifies their failures. */
public final class BrokerCalls {
  /** How long an operation is repeated while the cluster is unavailable or the catalog changes. */
  private static final Retry RETRY = Retry.forMillis(20_000);

  private static final Retry RETRY_CONFLICTS = RETRY.alsoAfter(BrokerCalls::isUnavailable);

  private BrokerCalls() {}

  /** Repeats an operation that may safely take effect twice, while it fails with UNAVAILABLE. */
  public static <T> CompletableFuture<T> retryIdempotent(Supplier<CompletableFuture<T>> operation) {
    return RETRY_CONFLICTS.idempotent(operation);
  }

  /** Like {@link #retryIdempotent(Supplier)}, but repeats nothing once the condition holds. */
  public static <T> CompletableFuture<T> retryIdempotent(
      Supplier<CompletableFuture<T>> operation, BooleanSupplier until) {
    return RETRY_CONFLICTS.until(until).idempotent(operation);
  }

  /** Repeats an operation of the broker only while it is rejected without effect. */
  public static <T> CompletableFuture<T> retryNonIdempotent(
      Supplier<CompletableFuture<T>> operation) {
    return RETRY.nonIdempotent(operation);
  }

  /**
   * Like {@link #retryIdempotent}. NOT_FOUND is a success, which an earlier attempt may have
   * caused.
   */
  public static CompletableFuture<Void> retryIdempotentRemoval(
      Supplier<CompletableFuture<Void>> removal) {
    return retryIdempotent(() ->
        Futures.call(removal)
            .exceptionallyCompose(failure ->
                GatewayException.from(failure).kind() == GatewayException.Kind.NOT_FOUND
                    ? CompletableFuture.completedFuture(null)
                    : failedFuture(failure)));
  }

  public static boolean failedWith(Throwable failure, ErrorCode code) {
    return BrokerErrors.unwrap(failure) instanceof BrokerException e && e.error().code() == code;
  }

  /** Treats a failure that has the code as a success. */
  public static CompletableFuture<Void> ignoring(ErrorCode code, CompletableFuture<?> future) {
    return future.handle((_, failure) -> {
      if (failure != null && !failedWith(failure, code)) {
        throw new CompletionException(BrokerErrors.unwrap(failure));
      }
      return null;
    });
  }

  private static boolean isUnavailable(Throwable failure) {
    Throwable cause = BrokerErrors.unwrap(failure);
    return (cause instanceof GatewayException || cause instanceof BrokerException)
        && GatewayException.from(cause).kind() == GatewayException.Kind.UNAVAILABLE;
  }
}
