package dev.funes.amqp.v1.jms;

import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.broker.Retry;
import dev.funes.broker.host.HostIntent;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.RoutingKeyAccess;
import dev.funes.gateway.TopicSession;
import dev.funes.proto.v1.Queue;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.qpid.protonj2.types.transport.AmqpError;

/** The queue through which a subscription receives the messages of a topic. Thread-safe. */
record SubscriptionQueue(ConnectionContext connection, String name, Lifetime lifetime) {
  private static final String PREFIX = "jms-subscription-";
  private static final int ATTEMPTS_MAX = 3;

  /** The consumer of a node that has crashed counts for 10 s more. */
  private static final Retry AWAIT_PREDECESSOR =
      Retry.forMillis(15_000)
          .alsoAfter(
              failure -> GatewayException.from(failure).kind() == GatewayException.Kind.IN_USE);

  /** When a subscription ends. */
  enum Lifetime {
    CONSUMER,
    LAST_CONSUMER,
    UNSUBSCRIBE
  }

  static SubscriptionQueue ofConsumer(ConnectionContext connection) {
    return new SubscriptionQueue(connection, PREFIX + UUID.randomUUID(), Lifetime.CONSUMER);
  }

  /**
   * Returns the queue of a durable or shared subscription.
   *
   * @param link the name of the subscription, to which clients append {@code |} and a suffix
   * @param global true if the connection has no client id
   */
  static SubscriptionQueue named(
      ConnectionContext connection, String link, boolean global, boolean durable) {
    String client = global ? "" : connection.containerId().replace("%", "%25").replace(".", "%2E");
    return new SubscriptionQueue(
        connection,
        PREFIX + (durable ? "durable." : "shared.") + client + "." + link.split("\\|", 2)[0],
        durable ? Lifetime.UNSUBSCRIBE : Lifetime.LAST_CONSUMER);
  }

  /** Empty if the subscription does not exist. */
  CompletableFuture<Optional<SubscriptionDefinition>> find() {
    GatewayCaller caller = connection.caller();
    return caller
        .naming(name)
        .require(Operation.READ, Resource.group(caller.queueResource(name)))
        .thenCompose(_ -> BrokerCalls.retryIdempotent(caller.broker().queueLookup()::sync))
        .thenApply(_ -> stored());
  }

  /** Creates the subscription, or replaces one that differs and has no consumer, and adds one. */
  CompletableFuture<ConsumerSubscription> open(
      SubscriptionDefinition wanted, int priority, MessageSink sink) {
    var options = new ConsumerOptions(!wanted.shared(), priority, true);
    Supplier<CompletableFuture<ConsumerSubscription>> subscribe =
        () -> connection.gateway().subscribe(name, options, sink);
    Supplier<CompletableFuture<ConsumerSubscription>> attempt =
        () ->
            prepare(wanted)
                .thenCompose(hasNewLock ->
                    hasNewLock ? AWAIT_PREDECESSOR.nonIdempotent(subscribe) : subscribe.get())
                .thenCompose(consumer -> bind(wanted, consumer));
    return requireTopic(wanted.topic()).thenCompose(_ -> repeat(attempt, ATTEMPTS_MAX));
  }

  /** Fails with IN_USE while the subscription has a consumer. */
  CompletableFuture<?> unsubscribe() {
    // A lock that remains ends with the connection.
    return delete().thenCompose(_ -> Futures.ended(connection.gateway().unlockQueue(name)));
  }

  private CompletableFuture<?> delete() {
    return connection.gateway().deleteQueue(name, true, false);
  }

  /**
   * Reserves the subscription until the connection ends. Connections with one client id that open a
   * consumer for each message could otherwise take turns.
   */
  private CompletableFuture<Boolean> lock() {
    return connection
        .gateway()
        .lockQueue(name)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                Amqp10Exception.of(failure).is(AmqpError.RESOURCE_LOCKED)
                    ? conflict("belongs to another connection with the same client id")
                    : failure));
  }

  /** Comes first, so that a refused link neither leaves a queue nor deletes one. */
  private CompletableFuture<Void> requireTopic(NodeAddress topic) {
    GatewayLimits.requireKey("the name of a topic", topic.routingKey());
    return connection
        .caller()
        .intending(
            new HostIntent(
                HostIntent.Kind.BIND, List.of(topic.exchange(), name), topic.routingKey()))
        .requireOnKey(
            Operation.READ,
            topic.exchange(),
            RoutingKeyAccess.filterOf(topic.routingKey()),
            Scope.SOME)
        .thenCompose(_ ->
            topic.exchange().equals(TopicSession.EXCHANGE)
                ? ConnectionContext.DONE
                : connection.gateway().checkExchange(topic.exchange()));
  }

  /** The last consumer of a shared subscription may delete it while another one joins. */
  private static <T> CompletableFuture<T> repeat(Supplier<CompletableFuture<T>> attempt, int left) {
    return attempt
        .get()
        .exceptionallyCompose(failure ->
            left > 1 && Amqp10Exception.of(failure).is(AmqpError.NOT_FOUND)
                ? repeat(attempt, left - 1)
                : CompletableFuture.failedFuture(failure));
  }

  /** Returns true if the connection has just taken the lock. */
  private CompletableFuture<Boolean> prepare(SubscriptionDefinition wanted) {
    if (lifetime == Lifetime.CONSUMER) {
      return connection
          .gateway()
          .declareQueue(new QueueSpec(name, false, true, true, JmsDestination.exclusiveArguments()))
          .thenApply(_ -> false);
    }
    QueueSpec spec =
        JmsDestination.storedQueue(name, lifetime == Lifetime.UNSUBSCRIBE, wanted.arguments());
    spec.arguments().table().requireStorable();
    CompletableFuture<Boolean> locked =
        wanted.shared() ? CompletableFuture.completedFuture(false) : lock();
    return locked
        .thenCompose(_ -> find())
        .thenCompose(found -> {
          if (found.equals(Optional.of(wanted))) {
            return ConnectionContext.DONE;
          } else if (found.isPresent() && found.get().shared() != wanted.shared()) {
            throw conflict(wanted.shared() ? "is not shared" : "is shared");
          }
          return (found.isPresent() ? delete() : ConnectionContext.DONE)
              .thenCompose(_ -> connection.gateway().declareQueue(spec))
              .thenRun(() -> {});
        })
        .thenCompose(_ -> locked);
  }

  /**
   * Another client may have created the queue first. It cannot replace it now that it is in use.
   */
  private CompletableFuture<ConsumerSubscription> bind(
      SubscriptionDefinition wanted, ConsumerSubscription consumer) {
    return Futures.call(
            () -> {
              if (lifetime != Lifetime.CONSUMER
                  && !stored()
                      .orElseThrow(() -> connection.caller().noQueue(name))
                      .equals(wanted)) {
                throw conflict("has another topic or selector");
              }
              return connection.gateway().bind(wanted.bindingTo(name));
            })
        .exceptionallyCompose(
            failure -> consumer.cancel().thenCompose(_ -> CompletableFuture.failedFuture(failure)))
        .thenApply(_ -> consumer);
  }

  private Optional<SubscriptionDefinition> stored() {
    GatewayCaller caller = connection.caller();
    Queue queue = caller.broker().queueLookup().byName(caller.queueResource(name));
    return Optional.ofNullable(queue).map(DeclaredQueue::of).map(SubscriptionDefinition::of);
  }

  private Amqp10Exception conflict(String reason) {
    return new Amqp10Exception(
        AmqpError.RESOURCE_LOCKED,
        "the subscription '%s' %s".formatted(GatewayException.shown(name), reason));
  }
}
