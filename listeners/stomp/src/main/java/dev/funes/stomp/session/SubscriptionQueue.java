package dev.funes.stomp.session;

import dev.funes.broker.host.HostIntent;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.QueueSpec;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.stomp.message.StompDestination;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queue through which a subscription receives the messages of an exchange.
 *
 * @param name empty if the gateway generates one
 * @param arguments those of its binding
 * @param replaced the arguments of the previous owner's binding; null if there is none
 */
record SubscriptionQueue(
    String name, Map<String, String> arguments, @Nullable Map<String, String> replaced) {
  static final String PREFIX = "stomp-subscription-";

  static SubscriptionQueue named(String name) {
    return new SubscriptionQueue(name, Map.of(), null);
  }

  /** Has RabbitMQ's prefix, unless the client may do more with a server-named queue. */
  static SubscriptionQueue temporary(GatewayCaller caller) {
    UUID random = UUID.randomUUID();
    return named(
        allowed(caller, PREFIX + random) >= allowed(caller, "amq.gen-" + random)
            ? PREFIX + random
            : "");
  }

  /** Returns the queue's name. The previous binding goes last, so that no message is missed. */
  CompletableFuture<String> declareAndBind(
      GatewayClient gateway, QueueSpec spec, StompDestination from) {
    return gateway
        .checkExchange(from.exchange())
        .thenCompose(_ -> gateway.declareQueue(spec))
        .thenCompose(queue ->
            gateway
                .bind(binding(from, queue.name(), arguments))
                .thenCompose(_ ->
                    replaced == null
                        ? SessionContext.DONE
                        : gateway.unbind(binding(from, queue.name(), replaced)))
                .thenApply(_ -> queue.name()));
  }

  private static BindingSpec binding(
      StompDestination from, String queue, Map<String, String> arguments) {
    return new BindingSpec(from.exchange(), queue, false, from.key(), arguments, Set.of());
  }

  /** Counts which of creating, binding and reading a queue of this name are allowed. */
  private static long allowed(GatewayCaller caller, String name) {
    GatewayCaller binder = caller.intending(HostIntent.of(HostIntent.Kind.BIND, name));
    String resource = caller.queueResource(name);
    return binder.allows(Operation.READ, Resource.group(resource))
        ? Stream.of(Operation.CREATE, Operation.WRITE, Operation.READ)
            .filter(operation -> binder.allows(operation, Resource.topic(resource)))
            .count()
        : 0;
  }
}
