package dev.funes.broker.authentication;

import dev.funes.broker.AuditLog;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.security.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One attempt to authenticate. It records the result, and delays a failure. */
record LoginAttempt(
    AuditLog audit, BrokerConnection connection, String mechanism, long startNanos) {
  /** Counted from the start of the attempt, so that it hides how long the checks took. */
  private static final long FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  LoginAttempt(AuditLog audit, BrokerConnection connection, String mechanism) {
    this(audit, connection, mechanism, System.nanoTime());
  }

  Principal accept(Principal principal) {
    audit.authenticated(connection, mechanism, principal);
    return principal;
  }

  BrokerException rejection(String user, String reason) {
    audit.rejected(connection, mechanism, user, reason);
    return new BrokerException(BrokerErrors.unauthenticated(reason));
  }

  CompletableFuture<Principal> reject(String user, String reason) {
    return reject(user, BrokerErrors.unauthenticated(reason));
  }

  CompletableFuture<Principal> reject(String user, BrokerError error) {
    audit.rejected(connection, mechanism, user, error.message());
    BrokerException rejection = new BrokerException(error);
    CompletableFuture<Principal> result = new CompletableFuture<>();
    long leftNanos = FAILURE_NANOS - (System.nanoTime() - startNanos);
    CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS)
        .execute(() -> result.completeExceptionally(rejection));
    return result;
  }
}
