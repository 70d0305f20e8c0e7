package dev.funes.gateway.declare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.exchange.ShownBindings;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.SubscriberApi;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.route.SubscriberBinding;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Subscriber;
import dev.funes.security.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One client's operations on subscribers. A subscriber needs the permissions of a binding. A URL
 * subscriber can be changed by its owner, or with ALTER on the exchange. Thread-safe.
 */
public final class ClientSubscribers implements SubscriberApi {
  private final GatewayCaller caller;
  private final RoutingTable routes;
  private final SubscriberDefinitions subscribers;
  private final ClientNotifications exchanges;
  private final ClientQueues queues;

  public ClientSubscribers(
      GatewayCaller caller,
      RoutingTable routes,
      SubscriberDefinitions subscribers,
      ClientNotifications exchanges,
      ClientQueues queues) {
    this.caller = caller;
    this.routes = routes;
    this.subscribers = subscribers;
    this.exchanges = exchanges;
    this.queues = queues;
  }

  @Override
  public CompletableFuture<Subscriber> subscribe(String name, Subscriber wanted) {
    Subscriber owned = wanted.toBuilder().setOwner(caller.context().principal().name()).build();
    return BrokerCalls.retryIdempotent(() ->
        exchanges
            .use(Operation.READ, name, true)
            .thenCompose(exchange ->
                withDeadLetterQueue(owned).thenCompose(subscriber -> add(exchange, subscriber))));
  }

  @Override
  public CompletableFuture<Subscriber> confirm(String name, String token) {
    return BrokerCalls.retryIdempotent(() ->
            routes.sync().thenCompose(_ -> subscribers.confirm(caller.exchangeTopic(name), token)))
        .thenCompose(confirmed ->
            exchanges.audited(
                "ConfirmSubscription",
                Operation.READ,
                name,
                confirmed.getId(),
                completedFuture(confirmed)));
  }

  @Override
  public CompletableFuture<Listed> describe(String name, String id) {
    return exchanges
        .describe(name, true)
        .thenApply(exchange -> new Listed(exchange, find(name, id).subscriber()));
  }

  @Override
  public CompletableFuture<List<Listed>> list(Optional<String> name, String after, int countMax) {
    String firstName = after.split("\0", 2)[0];
    return (name.isPresent()
            ? exchanges.describe(name.get(), true).thenApply(List::of)
            : exchanges.list(firstName, Integer.MAX_VALUE))
        .thenApply(all ->
            all.stream().flatMap(each -> visibleSubscribers(each, after)).limit(countMax).toList());
  }

  @Override
  public CompletableFuture<Void> alter(String name, String id, UnaryOperator<Subscriber> change) {
    return BrokerCalls.retryIdempotent(() ->
        authorizeChange(name, id)
            .thenCompose(current -> {
              Subscriber changed = change.apply(current.subscriber());
              boolean isAuthorized =
                  changed.getDeadLetterQueueId() != 0
                      && changed
                          .getDeadLetterQueue()
                          .equals(current.subscriber().getDeadLetterQueue());
              return (isAuthorized ? completedFuture(changed) : withDeadLetterQueue(changed))
                  .thenCompose(after ->
                      exchanges.audited(
                          "AlterSubscription",
                          Operation.READ,
                          name,
                          id,
                          subscribers.replace(current, after)));
            }));
  }

  @Override
  public CompletableFuture<Void> unsubscribe(String name, String id) {
    return BrokerCalls.retryIdempotentRemoval(() ->
        authorizeChange(name, id)
            .thenCompose(current ->
                exchanges.audited(
                    "Unsubscribe", Operation.READ, name, id, subscribers.remove(current))));
  }

  private CompletableFuture<Subscriber> add(Exchange exchange, Subscriber subscriber) {
    return subscriber.hasUrl()
        ? exchanges.audited(
            "Subscribe",
            Operation.READ,
            exchange.getName(),
            "URL",
            Futures.call(() -> subscribers.addUrl(exchange, subscriber, caller.author())))
        : writable(subscriber.getQueue())
            .thenCompose(queueId ->
                exchanges.audited(
                    "Subscribe",
                    Operation.READ,
                    exchange.getName(),
                    caller.queueResource(subscriber.getQueue()),
                    subscribers.addQueue(exchange, subscriber, queueId, caller.author())));
  }

  private CompletableFuture<SubscriberBinding> authorizeChange(String name, String id) {
    return exchanges
        .use(Operation.READ, name, true)
        .thenCompose(_ -> {
          SubscriberBinding current = find(name, id);
          Subscriber subscriber = current.subscriber();
          CompletableFuture<?> allowed =
              subscriber.hasQueue()
                  ? caller.requireWriteToQueue(subscriber.getQueue(), topicOf(current))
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
            .thenApply(queueId ->
                subscriber.toBuilder()
                    .setDeadLetterQueueId(queueId)
                    .setDeadLetterAuthor(caller.author())
                    .build());
  }

  /** While the queue is missing, this is the topic that its successor must read. */
  private String topicOf(SubscriberBinding subscribed) {
    var target = subscribers.queueOf(subscribed.stored());
    return target == null ? subscribed.stored().getBinding().getResource() : target.topic().name();
  }

  /** Returns the id of a queue that the caller may write to; 0 if it does not exist yet. */
  private CompletableFuture<Long> writable(String name) {
    GatewayLimits.requireName("the name of a queue", name);
    return queues
        .open(name)
        .thenCompose(handle -> {
          if (!(handle instanceof StoredQueue stored)) {
            throw new GatewayException(Kind.LOCKED, caller.queue(name) + " is exclusive");
          }
          Queue queue = stored.declared().queue();
          return caller
              .requireWriteToQueue(name, queue.getTopic())
              .thenApply(_ -> queue.getQueueId());
        })
        .exceptionallyCompose(failure ->
            GatewayException.from(failure).kind() == Kind.NOT_FOUND
                ? caller.requireWriteToQueue(name, caller.queueResource(name)).thenApply(_ -> 0L)
                : CompletableFuture.failedFuture(failure));
  }

  private SubscriberBinding find(String name, String id) {
    SubscriberBinding found = routes.subscribers(caller.exchangeTopic(name)).get(id);
    if (found == null || !isVisible(found)) {
      throw new GatewayException(
          Kind.NOT_FOUND, "no subscription '%s'".formatted(GatewayException.shown(id)));
    }
    return found;
  }

  private Stream<Listed> visibleSubscribers(Exchange exchange, String after) {
    return routes.subscribers(exchange.getTopic()).values().stream()
        .filter(each ->
            SubscriberApi.position(exchange, each.subscriber().getId()).compareTo(after) > 0)
        .sorted(Comparator.comparing(each -> each.subscriber().getId()))
        .filter(this::isVisible)
        .map(each -> new Listed(exchange, each.subscriber()));
  }

  private boolean isVisible(SubscriberBinding subscribed) {
    return ShownBindings.isVisible(
        caller.broker().authorizer(), caller.context(), subscribed.stored().getBinding());
  }
}
