package dev.funes.gateway.declare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ShownBindings;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.Futures;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.gateway.NotificationApi;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.route.SubscriberBinding;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Subscriber;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One client's operations on exchanges with attributes and their subscribers. A subscriber needs
 * the permissions of a binding. That of a URL can be changed by its owner, or with ALTER on the
 * exchange. Thread-safe.
 */
public final class ClientNotifications implements NotificationApi {
  private final GatewayCaller caller;
  private final RoutingTable routes;
  private final DefinitionWriter definitions;
  private final SubscriberDefinitions subscribers;
  private final ClientExchanges exchanges;
  private final ClientQueues queues;

  public ClientNotifications(
      GatewayCaller caller,
      RoutingTable routes,
      DefinitionWriter definitions,
      SubscriberDefinitions subscribers,
      ClientExchanges exchanges,
      ClientQueues queues) {
    this.caller = caller;
    this.routes = routes;
    this.definitions = definitions;
    this.subscribers = subscribers;
    this.exchanges = exchanges;
    this.queues = queues;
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
        .thenApply(
            exchange -> {
              if (!isUsable(exchange)) {
                throw new GatewayException(
                    Kind.INVALID,
                    caller.exchange(name) + " exists, and is internal or auto-delete");
              }
              return exchange;
            });
  }

  @Override
  public CompletableFuture<Exchange> describe(String name, boolean latest) {
    return use(Operation.DESCRIBE, name, latest);
  }

  @Override
  public CompletableFuture<List<Exchange>> list() {
    return caller
        .broker()
        .authorizer()
        .ready(caller.context())
        .thenCompose(_ -> Futures.retryIdempotent(routes::sync))
        .thenApply(
            _ ->
                routes.exchanges().stream()
                    .filter(
                        each ->
                            each.getVirtualHost().equals(caller.virtualHost()) && isUsable(each))
                    .filter(
                        each -> caller.allows(Operation.DESCRIBE, Resource.topic(each.getTopic())))
                    .sorted(Comparator.comparing(Exchange::getName))
                    .toList());
  }

  @Override
  public CompletableFuture<Void> alter(
      String name, Function<Exchange, Map<String, String>> attributes) {
    return Futures.retryIdempotent(
        () ->
            use(Operation.ALTER, name, true)
                .thenCompose(
                    exchange -> {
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
                          name,
                          "",
                          definitions.change(
                              CatalogChange.NONE.put(entry.key(), entry.version(), value)));
                    }));
  }

  @Override
  public CompletableFuture<Subscriber> subscribe(String name, Subscriber wanted) {
    Subscriber owned = wanted.toBuilder().setOwner(caller.context().principal().name()).build();
    return Futures.retryIdempotent(
        () ->
            use(Operation.READ, name, true)
                .thenCompose(
                    exchange ->
                        withDeadLetterQueue(owned)
                            .thenCompose(subscriber -> add(exchange, subscriber))));
  }

  @Override
  public CompletableFuture<Subscriber> confirm(String name, String token) {
    return Futures.retryIdempotent(
            () ->
                routes
                    .sync()
                    .thenCompose(_ -> subscribers.confirm(caller.exchangeTopic(name), token)))
        .thenCompose(
            confirmed ->
                audited(
                    "ConfirmSubscription", name, confirmed.getId(), completedFuture(confirmed)));
  }

  @Override
  public CompletableFuture<Listed> subscriber(String name, String id) {
    return describe(name, true)
        .thenApply(exchange -> new Listed(exchange, find(name, id).subscriber()));
  }

  @Override
  public CompletableFuture<List<Listed>> subscribers(Optional<String> name) {
    return (name.isPresent() ? describe(name.get(), true).thenApply(List::of) : list())
        .thenApply(all -> all.stream().flatMap(this::visibleSubscribers).toList());
  }

  @Override
  public CompletableFuture<Void> alterSubscriber(
      String name, String id, UnaryOperator<Subscriber> change) {
    return Futures.retryIdempotent(
        () ->
            authorizeChange(name, id)
                .thenCompose(
                    current -> {
                      Subscriber changed = change.apply(current.subscriber());
                      boolean isAuthorized =
                          changed.getDeadLetterQueueId() != 0
                              && changed
                                  .getDeadLetterQueue()
                                  .equals(current.subscriber().getDeadLetterQueue());
                      return (isAuthorized
                              ? completedFuture(changed)
                              : withDeadLetterQueue(changed))
                          .thenCompose(
                              after ->
                                  audited(
                                      "AlterSubscription",
                                      name,
                                      id,
                                      subscribers.replace(current, after)));
                    }));
  }

  @Override
  public CompletableFuture<Void> unsubscribe(String name, String id) {
    return Futures.retryIdempotentRemoval(
        () ->
            authorizeChange(name, id)
                .thenCompose(
                    current -> audited("Unsubscribe", name, id, subscribers.remove(current))));
  }

  private CompletableFuture<Subscriber> add(Exchange exchange, Subscriber subscriber) {
    return subscriber.hasUrl()
        ? audited(
            "Subscribe",
            exchange.getName(),
            "URL",
            Futures.call(() -> subscribers.addUrl(exchange, subscriber, caller.author())))
        : writable(subscriber.getQueue())
            .thenCompose(
                queue ->
                    audited(
                        "Subscribe",
                        exchange.getName(),
                        queue.getName(),
                        subscribers.addQueue(exchange, subscriber, queue, caller.author())));
  }

  private CompletableFuture<Exchange> use(Operation operation, String name, boolean latest) {
    return caller
        .requireOnExchange(operation, name)
        .thenCompose(_ -> latest ? Futures.retryIdempotent(routes::sync) : completedFuture(null))
        .thenCompose(_ -> definitions.use(caller.virtualHost(), name))
        .thenApply(
            found ->
                found
                    .filter(ClientNotifications::isUsable)
                    .orElseThrow(() -> caller.noExchange(name)));
  }

  private CompletableFuture<SubscriberBinding> authorizeChange(String name, String id) {
    return use(Operation.READ, name, true)
        .thenCompose(
            _ -> {
              SubscriberBinding current = find(name, id);
              Subscriber subscriber = current.subscriber();
              CompletableFuture<?> allowed =
                  subscriber.hasQueue()
                      ? writable(subscriber.getQueue())
                      : subscriber.getOwner().equals(caller.context().principal().name())
                          ? completedFuture(null)
                          : caller.requireOnExchange(Operation.ALTER, name);
              return allowed.thenApply(_ -> current);
            });
  }

  private CompletableFuture<Subscriber> withDeadLetterQueue(Subscriber subscriber) {
    return subscriber.getDeadLetterQueue().isEmpty()
        ? completedFuture(subscriber)
        : writable(subscriber.getDeadLetterQueue())
            .thenApply(
                queue ->
                    subscriber.toBuilder()
                        .setDeadLetterQueueId(queue.getQueueId())
                        .setDeadLetterAuthor(caller.author())
                        .build());
  }

  private CompletableFuture<Queue> writable(String name) {
    return queues
        .open(name)
        .thenCompose(
            handle -> {
              if (!(handle instanceof StoredQueue stored)) {
                throw new GatewayException(Kind.LOCKED, caller.queue(name) + " is exclusive");
              }
              Queue queue = stored.declared().queue();
              return caller.requireWriteToQueue(name, queue.getTopic()).thenApply(_ -> queue);
            });
  }

  private SubscriberBinding find(String name, String id) {
    SubscriberBinding found = routes.subscribers(caller.exchangeTopic(name)).get(id);
    if (found == null || !isVisible(found)) {
      throw new GatewayException(
          Kind.NOT_FOUND, "no subscription '%s'".formatted(GatewayException.shown(id)));
    }
    return found;
  }

  private Stream<Listed> visibleSubscribers(Exchange exchange) {
    return routes.subscribers(exchange.getTopic()).values().stream()
        .filter(this::isVisible)
        .map(SubscriberBinding::subscriber)
        .sorted(Comparator.comparing(Subscriber::getId))
        .map(subscriber -> new Listed(exchange, subscriber));
  }

  private boolean isVisible(SubscriberBinding subscribed) {
    return ShownBindings.isVisible(
        caller.broker().authorizer(), caller.context(), subscribed.stored().getBinding());
  }

  private <T> CompletableFuture<T> audited(
      String call, String name, String detail, CompletableFuture<T> change) {
    return caller.audited(call, Resource.topic(caller.exchangeTopic(name)), detail, change);
  }

  private static boolean isUsable(Exchange exchange) {
    return !exchange.getInternal() && !exchange.getAutoDelete();
  }
}
