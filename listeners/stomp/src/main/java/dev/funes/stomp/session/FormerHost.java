package dev.funes.stomp.session;

import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayClient;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The default virtual host, for a client whose {@code host} header selected it before the feature
 * level was raised. The durable subscriptions that it made there keep delivering. Only the event
 * loop calls it.
 */
public final class FormerHost {
  private final Gateway gateway;
  private final GatewayCaller caller;
  private @Nullable CompletableFuture<GatewayClient> client;

  public FormerHost(Gateway gateway, GatewayCaller caller) {
    this.gateway = gateway;
    this.caller = caller;
  }

  Optional<String> queueOf(StompSubscriber.Options subscription) {
    return new DurableSubscription(caller, subscription).legacyQueue();
  }

  /** Connects on first use. The connection stays listed under its own virtual host. */
  CompletableFuture<GatewayClient> client() {
    if (client == null) {
      var identity = caller.context().connection().identity();
      String listed = identity.virtualHost();
      client =
          gateway
              .connect(caller.context(), caller.virtualHost())
              .whenComplete((_, _) -> identity.opened(listed));
    }
    return client;
  }

  /** Never fails. */
  CompletableFuture<Void> close() {
    return client == null
        ? SessionContext.DONE
        : client.thenCompose(GatewayClient::close).exceptionally(_ -> null);
  }
}
