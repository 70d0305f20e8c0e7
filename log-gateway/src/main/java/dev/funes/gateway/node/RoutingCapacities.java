package dev.funes.gateway.node;

import dev.funes.broker.Capacity;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.route.SubscriberBinding;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Registers the capacities that are read from the routing table. */
final class RoutingCapacities {
  private RoutingCapacities() {}

  static void register(RoutingTable routes, MeterRegistry registry) {
    Capacity.EXCHANGES.register(registry, GatewayLimits.EXCHANGES_MAX, routes::exchangeCount);
    Capacity.BINDINGS.register(registry, GatewayLimits.BINDINGS_MAX, routes::bindingCount);
    Capacity.SUBSCRIBED_URLS.register(registry, GatewayLimits.URLS_MAX, () -> routes.urls().size());
    Capacity.EXCHANGE_BINDINGS.register(
        registry, GatewayLimits.EXCHANGE_BINDINGS_MAX, () -> most(routes, routes::bindingCount));
    Capacity.EXCHANGE_POLICIES.register(
        registry,
        GatewayLimits.EXCHANGE_POLICIES_MAX,
        () -> mostSubscribers(routes, each -> each.policy() != null));
    Capacity.EXCHANGE_URLS.register(
        registry,
        GatewayLimits.EXCHANGE_URLS_MAX,
        () -> mostSubscribers(routes, each -> each.subscriber().hasUrl()));
  }

  private static long mostSubscribers(RoutingTable routes, Predicate<SubscriberBinding> counted) {
    return most(
        routes, topic -> routes.subscribers(topic).values().stream().filter(counted).count());
  }

  private static long most(RoutingTable routes, ToLongFunction<String> countOfTopic) {
    return routes.exchanges().stream()
        .mapToLong(exchange -> countOfTopic.applyAsLong(exchange.getTopic()))
        .max()
        .orElse(0);
  }
}
