package dev.funes.stomp.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.concurrent.Futures;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.QueueStatus;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.frame.StompRejections;
import dev.funes.stomp.frame.StompVersion;
import dev.funes.stomp.message.QueueHeaders;
import dev.funes.stomp.message.StompDestination;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The subscriptions of a connection, and the queues and bindings that they need. */
final class StompSubscriptions {
  private static final int COUNT_MAX = 1_000;
  private static final int HEAP_BYTES = 1_000;
  private static final String QUEUE_NAME = "x-queue-name";
  private static final String DURABLE_PREFIX = "stomp-subscription-";

  /**
   * One subscription.
   *
   * @param durableQueue the queue that outlives it; null unless it is a durable one
   */
  private record Entry(StompSubscriber<?> subscriber, @Nullable String durableQueue) {}

  private final SessionContext context;
  private final GatewayClient gateway;
  private final StompDeliveries deliveries;
  private final Map<String, Entry> byId = new HashMap<>();

  /** The addresses of temporary queues, by the id of their subscription. */
  private final Map<String, CompletableFuture<String>> replyAddresses = new HashMap<>();

  private boolean closed;

  StompSubscriptions(SessionContext context, StompDeliveries deliveries) {
    this.context = context;
    this.gateway = context.gateway();
    this.deliveries = deliveries;
  }

  CompletableFuture<?> subscribe(ClientFrame frame) {

    StompSubscriber.Options options = StompSubscriber.Options.of(frame, id(frame));
    StompDestination from = options.destination();
    return switch (from.type()) {
      case QUEUE -> {
        QueueSpec queue = QueueHeaders.named(frame, from.key());
        yield consume(options, null, () -> ensure(queue));
      }
      case EXISTING_QUEUE -> consume(options, null, () -> completedFuture(from.key()));
      case TOPIC, EXCHANGE -> subscribeToExchange(frame, options);
      case TEMP_QUEUE, REPLY_QUEUE ->
          throw StompRejections.invalid(
              "replies need no SUBSCRIBE: name /temp-queue/NAME in the header 'reply-to' of a SEND");
    };
  }

  CompletableFuture<?> unsubscribe(ClientFrame frame) {
    String id = id(frame);
    boolean deletesQueue = isDurable(frame);
    Entry entry = byId.remove(id);
    if (entry == null) {
      throw StompRejections.invalid("there is no subscription " + StompRejections.quoted(id));
    }
    replyAddresses.remove(id);
    context.meters().subscriptions.decrementAndGet();
    CompletableFuture<Void> cancelled = entry.subscriber().cancel();
    String queue = entry.durableQueue();
    return deletesQueue && queue != null
        ? cancelled.thenCompose(_ -> gateway.deleteQueue(queue, false, false))
        : cancelled;
  }

  /** Subscribes to a temporary queue on first use, and returns the address that reaches it. */
  CompletableFuture<String> replyAddress(StompDestination temporary) {
    return Futures.call(
        () ->
            replyAddresses.computeIfAbsent(
                temporary.text(),
                id -> {
                  var options =
                      new StompSubscriber.Options(
                          id,
                          temporary,
                          StompSubscriber.AckMode.AUTO,
                          StompSubscriber.Options.UNLIMITED,
                          ConsumerOptions.of(true));
                  var subscriber = add(new QueueSubscriber(context, options, deliveries), null);
                  return subscriber.start(gateway.subscribeToReplies(subscriber));
                }));
  }

  void resume() {
    byId.values().forEach(entry -> entry.subscriber().resume());
  }

  void tick() {
    byId.values().forEach(entry -> entry.subscriber().tick());
  }

  long heapBytes() {
    return (long) byId.size() * HEAP_BYTES;
  }

  /** Call this before closing the gateway client, which ends the subscriptions. */
  void forget() {
    closed = true;
    context.meters().subscriptions.addAndGet(-byId.size());
    byId.clear();
  }

  private CompletableFuture<?> subscribeToExchange(
      ClientFrame frame, StompSubscriber.Options options) {
    StompDestination from = options.destination();
    boolean durable = isDurable(frame);
    String name = frame.headers().getOrDefault(QUEUE_NAME, durable ? durableName(options) : "");
    QueueArguments arguments = QueueHeaders.arguments(frame);
    if (from.type() == StompDestination.Type.TOPIC && name.isEmpty() && arguments.isEmpty()) {
      return add(new TopicSubscriber(context, options, deliveries), null).start();
    }
    boolean exclusive = name.isEmpty() || frame.flag("exclusive", false);
    boolean autoDelete = name.isEmpty() || frame.flag("auto-delete", !durable);
    var queue = new QueueSpec(name, durable, exclusive, autoDelete, arguments);
    return consume(options, durable ? name : null, () -> declareAndBind(queue, from));
  }

  private CompletableFuture<String> declareAndBind(QueueSpec queue, StompDestination from) {
    return gateway
        .checkExchange(from.exchange())
        .thenCompose(_ -> gateway.declareQueue(queue))
        .thenCompose(
            declared ->
                gateway
                    .bind(
                        new BindingSpec(
                            from.exchange(),
                            declared.name(),
                            false,
                            from.key(),
                            Map.of(),
                            Set.of()))
                    .thenApply(_ -> declared.name()));
  }

  /** Uses an existing queue as it is, unless the client has asked for particular settings. */
  private CompletableFuture<String> ensure(QueueSpec queue) {
    if (!QueueHeaders.isDefault(queue)) {
      return gateway.declareQueue(queue).thenApply(QueueStatus::name);
    }
    return gateway
        .checkQueue(queue.name())
        .exceptionallyCompose(
            failure ->
                GatewayException.from(failure).kind() == GatewayException.Kind.NOT_FOUND
                    ? gateway.declareQueue(queue)
                    : CompletableFuture.failedFuture(failure))
        .thenApply(QueueStatus::name);
  }

  private CompletableFuture<?> consume(
      StompSubscriber.Options options,
      @Nullable String durableQueue,
      Supplier<CompletableFuture<String>> queue) {
    var subscriber = add(new QueueSubscriber(context, options, deliveries), durableQueue);
    return subscriber.start(
        queue.get().thenCompose(name -> gateway.subscribe(name, options.consumer(), subscriber)));
  }

  private <S extends StompSubscriber<?>> S add(S subscriber, @Nullable String durableQueue) {
    if (closed) {
      throw new GatewayException(GatewayException.Kind.UNAVAILABLE, "the connection is closing");
    }
    String id = subscriber.options.id();
    GatewayLimits.require("the subscriptions of a connection", byId.size() + 1L, COUNT_MAX);
    if (byId.putIfAbsent(id, new Entry(subscriber, durableQueue)) != null) {
      throw StompRejections.invalid(
          "the subscription " + StompRejections.quoted(id) + " already exists");
    }
    context.meters().subscriptions.incrementAndGet();
    return subscriber;
  }

  /** In STOMP 1.0, the destination identifies a subscription that has no id. */
  private String id(ClientFrame frame) {
    return context.version() == StompVersion.V1_0 && frame.header("id") == null
        ? frame.required("destination")
        : frame.identifier("id");
  }

  private static boolean isDurable(ClientFrame frame) {
    return frame.flag("durable", frame.flag("persistent", false));
  }

  /** Includes the user, because many clients number their subscriptions from 0. */
  private String durableName(StompSubscriber.Options options) {
    String destination = options.destination().text();
    // The names of stored queues were derived with this slash.
    boolean bare =
        options.destination().type() == StompDestination.Type.EXCHANGE
            && options.destination().key().isEmpty();
    String identity =
        String.join("\0", context.user(), options.id(), destination + (bare ? "/" : ""));
    return DURABLE_PREFIX + UUID.nameUUIDFromBytes(identity.getBytes(UTF_8));
  }
}
