package dev.funes.aws.transport;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.aws.api.AwsException;
import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayClient;
import dev.funes.listener.AcceptedClient;
import dev.funes.security.Principal;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The gateway client of one connection. Each request is signed by itself, so the client is replaced
 * when the principal changes. Thread-safe.
 */
final class AwsSession {
  private final Gateway gateway;
  private final AcceptedClient client;
  private @Nullable Principal principal;
  private @Nullable CompletableFuture<GatewayClient> current;
  private boolean closed;

  AwsSession(Gateway gateway, AcceptedClient client) {
    this.gateway = gateway;
    this.client = client;
  }

  /**
   * Admits the connection.
   *
   * @param publishes true to wait until the principal may publish
   */
  CompletableFuture<GatewayClient> open(RequestContext context, boolean publishes) {
    BrokerError limit = client.admit(context.principal());
    if (limit != null) {
      throw new AwsException(503, "RequestThrottled", limit.message());
    }
    return connect(context)
        .thenCompose(opened ->
            publishes ? opened.capacity().thenApply(_ -> opened) : completedFuture(opened));
  }

  /** Completes when pending messages have a result. */
  synchronized CompletableFuture<Void> close() {
    closed = true;
    return disconnect();
  }

  /** Takes no connection slot, so the limits on clients that have not logged in still apply. */
  synchronized CompletableFuture<GatewayClient> connect(RequestContext context) {
    if (closed) {
      throw new AwsException(503, "ServiceUnavailable", "the connection is closed");
    }
    if (current == null
        || current.isCompletedExceptionally()
        || !context.principal().equals(principal)) {
      var _ = disconnect();
      principal = context.principal();
      current = gateway.connect(context, ResourceNames.DEFAULT_VIRTUAL_HOST);
    }
    return current;
  }

  private CompletableFuture<Void> disconnect() {
    return current == null ? completedFuture(null) : current.thenCompose(GatewayClient::close);
  }
}
