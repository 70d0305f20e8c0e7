package dev.funes.kafka.security;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** What the handlers of this package share. */
final class SecurityCalls {
  private SecurityCalls() {}

  /**
   * Handles a request if the principal may perform the operation on the cluster. The broker checks
   * each item again; this check rejects the whole request before any item is validated.
   */
  static <R> CompletableFuture<R> authorized(
      Broker broker,
      KafkaRequest request,
      Operation operation,
      Supplier<CompletableFuture<R>> handler) {
    return broker
        .authorizer()
        .require(request.context(), operation, Resource.CLUSTER)
        .thenCompose(_ -> handler.get())
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(error(failure).exception()));
  }

  static ApiError error(Throwable failure) {
    if (dev.funes.broker.BrokerErrors.unwrap(failure) instanceof ApiException kafka) {
      return new ApiError(Errors.forException(kafka), kafka.getMessage());
    }
    BrokerError error = dev.funes.broker.BrokerErrors.from(failure);
    Errors code =
        switch (error.code()) {
          case PERMISSION_DENIED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
          // Nothing was changed, and admin clients retry on this code.
          case NOT_LEADER, RETRY, UNAVAILABLE -> Errors.NOT_CONTROLLER;
          default -> KafkaErrors.of(error.code());
        };
    return new ApiError(code, error.message());
  }
}
