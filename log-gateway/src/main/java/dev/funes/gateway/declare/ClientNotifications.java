package dev.funes.gateway.declare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.gateway.NotificationApi;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One client's operations on exchanges with attributes. Thread-safe. */
public final class ClientNotifications implements NotificationApi {
  private final GatewayCaller caller;
  private final RoutingTable routes;
  private final DefinitionWriter definitions;
  private final ClientExchanges exchanges;

  public ClientNotifications(
      GatewayCaller caller,
      RoutingTable routes,
      DefinitionWriter definitions,
      ClientExchanges exchanges) {
    this.caller = caller;
    this.routes = routes;
    this.definitions = definitions;
    this.exchanges = exchanges;
  }

  @Override
  public CompletableFuture<Exchange> create(
      String name, boolean ordered, Map<String, String> attributes) {
    var spec =
        new ExchangeSpec(
            name, ExchangeType.EXCHANGE_TYPE_FANOUT, true, false, false, Optional.empty());
    return Futures.call(
            () -> {
              ClientExchanges.requireNotDefault(name);
              SubscriberDefinitions.requireSize(attributes);
              return exchanges.findOrCreate(
                  exchanges.exchange(spec).toBuilder()
                      .setOrdered(ordered)
                      .putAllAttributes(attributes)
                      .build());
            })
        .thenApply(exchange -> {
          if (!isUsable(exchange)) {
            throw new GatewayException(
                Kind.INVALID, caller.exchange(name) + " exists, and is internal or auto-delete");
          }
          return exchange;
        });
  }

  @Override
  public CompletableFuture<Exchange> describe(String name, boolean latest) {
    return use(Operation.DESCRIBE, name, latest);
  }

  @Override
  public CompletableFuture<List<Exchange>> list(String firstName, int countMax) {
    return caller
        .broker()
        .authorizer()
        .ready(caller.context())
        .thenCompose(_ -> BrokerCalls.retryIdempotent(routes::sync))
        .thenApply(_ ->
            routes.exchanges().stream()
                .filter(
                    each -> each.getVirtualHost().equals(caller.virtualHost()) && isUsable(each))
                .filter(each -> each.getName().compareTo(firstName) >= 0)
                .sorted(Comparator.comparing(Exchange::getName))
                .filter(each -> caller.allows(Operation.DESCRIBE, Resource.topic(each.getTopic())))
                .limit(countMax)
                .toList());
  }

  @Override
  public CompletableFuture<Void> alter(
      String name, Function<Exchange, Map<String, String>> attributes) {
    return BrokerCalls.retryIdempotent(() ->
        use(Operation.ALTER, name, true)
            .thenCompose(exchange -> {
              CatalogEntry entry = routes.catalog().get(ExchangeEntries.key(exchange));
              if (entry == null || !ExchangeEntries.exchange(entry).equals(exchange)) {
                return definitions.conflict();
              }
              Map<String, String> changed = attributes.apply(exchange);
              SubscriberDefinitions.requireSize(changed);
              byte[] value =
                  exchange.toBuilder()
                      .clearAttributes()
                      .putAllAttributes(changed)
                      .build()
                      .toByteArray();
              return audited(
                  "AlterExchange",
                  Operation.ALTER,
                  name,
                  "",
                  definitions.change(CatalogChange.NONE.put(entry.key(), entry.version(), value)));
            }));
  }

  CompletableFuture<Exchange> use(Operation operation, String name, boolean latest) {
    return caller
        .requireOnExchange(operation, name)
        .thenCompose(
            _ -> latest ? BrokerCalls.retryIdempotent(routes::sync) : completedFuture(null))
        .thenCompose(_ -> definitions.use(caller.virtualHost(), name))
        .thenApply(found ->
            found.filter(ClientNotifications::isUsable).orElseThrow(() -> caller.noExchange(name)));
  }

  <T> CompletableFuture<T> audited(
      String call, Operation operation, String name, String detail, CompletableFuture<T> change) {
    return caller.audited(
        call, operation, Resource.topic(caller.exchangeTopic(name)), detail, change);
  }

  private static boolean isUsable(Exchange exchange) {
    return !exchange.getInternal() && !exchange.getAutoDelete();
  }
}
