package dev.funes.gateway.publish;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.PublishResult;
import dev.funes.gateway.ReplyAddress;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.gateway.route.BindingRouter;
import dev.funes.gateway.route.DeclarationAuthors;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.gateway.route.RoutingDropReason;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.Author;
import dev.funes.record.Header;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a message to the topic of its exchange, to the topic of each stored queue that it is
 * routed to, and to the inbox of each node that has such a transient queue. Its callers and the
 * router check permissions. Thread-safe.
 */
public final class MessageDispatcher implements AutoCloseable {
  /** The listener under which the gateway's own traffic counts. */
  public static final String LISTENER = "gateway";

  private final ListenerContext node;
  private final Function<String, RequestContext> contexts;
  private final RoutingTable routes;
  private final BindingRouter router;
  private final DeclarationAuthors authors;
  private final DefinitionWriter definitions;
  private final Map<String, GatewayPublisher> publishers = new ConcurrentHashMap<>();
  private final ExchangeCopyRule exchangeCopies;
  private final SchemaGate gate;
  private final DropCounts drops;
  private final Counter routed;
  private final Counter unroutable;
  private final Counter failed;

  /** The forwarders limit what they have in flight themselves. */
  private final PublishSource forwarders =
      new PublishSource() {
        @Override
        public int number() {
          return 0;
        }

        @Override
        public void pauseUntil(CompletableFuture<Void> room) {}
      };

  /**
   * The appends of one message.
   *
   * @param copies the number of records
   * @param committed completes with false if the message reached no queue
   * @param position of the copy in the exchange's topic if there is one, and otherwise in a queue's
   */
  record Dispatched(
      int copies,
      CompletableFuture<Boolean> committed,
      Supplier<Optional<PublishResult.Position>> position) {
    CompletableFuture<PublishResult> located() {
      return committed.thenApply(routed -> new PublishResult(routed, position.get()));
    }
  }

  /**
   * @param contexts opens a connection with the node's authority for a listener
   */
  public MessageDispatcher(
      ListenerContext node,
      Function<String, RequestContext> contexts,
      RoutingTable routes,
      DefinitionWriter definitions) {
    this.node = node;
    this.contexts = contexts;
    this.routes = routes;
    this.authors = new DeclarationAuthors(node.broker(), () -> publisher(LISTENER).connection());
    this.router = new BindingRouter(routes, authors, node.clock());
    this.definitions = definitions;
    this.exchangeCopies = new ExchangeCopyRule(node);
    this.drops = new DropCounts(node.broker());
    this.gate = new SchemaGate(node.broker().schemaCheck(), node.executor());
    MeterRegistry registry = node.broker().metrics().registry();
    this.routed = counter(registry, "routed");
    this.unroutable = counter(registry, "unroutable");
    this.failed = counter(registry, "failed");
    Gauge.builder(
            "gateway.unconfirmed.bytes",
            publishers,
            all -> all.values().stream().mapToLong(GatewayPublisher::bytes).sum())
        .description("Bytes of the published messages that are not committed yet, for each copy")
        .register(registry);
  }

  /** Opens the publishing side of a client. */
  public ClientPublisher open(GatewayCaller caller, int number) {
    return new ClientPublisher(caller, number, this, routes, router, definitions);
  }

  /** Returns the targets of a message, for a forwarder. See {@link BindingRouter#route}. */
  public RouteTargets route(String virtualHost, Message message, Author author) {
    return router.route(virtualHost, message, List.of(message.routingKey()), author, false);
  }

  public DeclarationAuthors authors() {
    return authors;
  }

  /**
   * Copies a record of an exchange's topic to each target that accepts it. Calls keep their order.
   *
   * @return false if it reached no queue
   */
  public CompletableFuture<Boolean> forwardRecord(Message message, RouteTargets targets) {
    return Futures.call(
        () ->
            dispatch(LISTENER, forwarders, record(message), null, targets, AcceptanceRule.EACH)
                .committed());
  }

  /**
   * Publishes a dead letter, without its deduplication id. It fails if every target rejects it.
   * Calls keep their order.
   *
   * @return false if it reached no queue
   */
  public CompletableFuture<Boolean> forwardDeadLetter(
      String virtualHost, Message message, RouteTargets targets) {
    return Futures.call(
        () -> {
          targets.requireWithinLimit();
          String topic = ResourceNames.exchangeTopic(virtualHost, message.exchange());
          String kept = routes.exchangeOfTopic(topic) != null ? topic : null;
          PublishRecord record = record(message).withDeduplicationId(null);
          return dispatch(LISTENER, forwarders, record, kept, targets, AcceptanceRule.ANY)
              .committed();
        });
  }

  public DropCounts drops() {
    return drops;
  }

  /**
   * Appends a record to a topic, for a forwarder, with the given deduplication id or none. Fails
   * with UNKNOWN_TOPIC if there is none, and with ACCESS_DENIED unless the author may write to it.
   */
  public CompletableFuture<Void> append(
      Author author,
      String topic,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      byte @Nullable [] deduplicationId) {
    return Futures.call(
        () -> {
          authors.requireWrite(author, topic);
          Topic found = node.broker().view().topic(topic);
          if (found == null) {
            throw new BrokerException(BrokerErrors.unknownTopic(topic));
          }
          PublishRecord record =
              new PublishRecord(node.clock().millis(), key, value, headers)
                  .withDeduplicationId(deduplicationId);
          GatewayPublisher publisher = publisher(LISTENER);
          return checked(
                  publisher,
                  forwarders,
                  MessageCopies.only(found, record),
                  () -> publisher.append(found, record, record.bytes(), forwarders))
              .thenCompose(QueuedPublish::committed)
              .thenAccept(_ -> {});
        });
  }

  @Override
  public void close() {
    publishers.values().forEach(GatewayPublisher::close);
  }

  PublishRecord record(Message message) {
    return new PublishRecord(
        node.clock().millis(), message.key(), message.value(), message.recordHeaders());
  }

  /** Appends nothing if the message fails because of a rejection. */
  Dispatched dispatch(
      String listener,
      PublishSource sender,
      PublishRecord record,
      @Nullable String exchangeTopic,
      RouteTargets targets,
      AcceptanceRule acceptance) {
    long bytes = record.bytes();
    MessageCopies copies = new MessageCopies(targets, acceptance);
    targets.queues().forEach((queue, topic) -> copies.addForQueue(queue, topic, record, bytes));
    for (RouteTargets.Notified each : targets.notified()) {
      PublishRecord copy = record(each.message()).withDeduplicationId(record.deduplicationId());
      copies.addForQueue(each.queue(), each.topic(), copy, copy.bytes());
      each.fallback()
          .ifPresent(
              to ->
                  copies.addFallback(
                      each.queue(), new MessageCopy(to.topic(), copy, copy.bytes())));
    }
    for (String name : targets.urlTopics()) {
      Topic topic = node.broker().view().topic(name);
      if (topic != null) {
        copies.addForUrls(new MessageCopy(topic, record, bytes));
      }
    }
    if (!targets.transientQueues().isEmpty()) {
      copies.addForTransientQueues(record, targets.transientQueues(), node.broker().view());
    }
    String sessionTopic = targets.sessionTopic();
    Topic ofSessions = sessionTopic == null ? null : node.broker().view().topic(sessionTopic);
    if (ofSessions != null && !targets.urlTopics().contains(sessionTopic)) {
      copies.addForSessions(new MessageCopy(ofSessions, record, bytes));
    }
    Topic kept = exchangeTopic == null ? null : node.broker().view().topic(exchangeTopic);
    if (kept != null && exchangeCopies.needsCopy(kept, record, targets)) {
      copies.addForExchange(new MessageCopy(kept, record, bytes));
    }
    return append(listener, sender, copies);
  }

  /** Appends a reply to the topic that a native requester reads, if that exists. */
  Dispatched reply(String listener, PublishSource sender, ReplyAddress to, Message reply) {
    Topic topic = node.broker().view().topic(to.topic());
    if (topic == null) {
      unroutable.increment();
      return new Dispatched(0, CompletableFuture.completedFuture(false), Optional::empty);
    }
    List<Header> headers = reply.headers();
    var record =
        new PublishRecord(
            node.clock().millis(), ReplyAddress.key(headers), reply.value(), to.headers(headers));
    return append(listener, sender, MessageCopies.only(topic, record));
  }

  private Dispatched append(String listener, PublishSource sender, MessageCopies copies) {
    GatewayPublisher publisher = publisher(listener);
    int count = copies.count();
    CompletableFuture<Dispatched> passed =
        checked(publisher, sender, copies, () -> appendChecked(publisher, sender, copies, count));
    return passed.state() == Future.State.SUCCESS
        ? passed.resultNow()
        : new Dispatched(
            count,
            passed.thenCompose(Dispatched::committed),
            () -> passed.resultNow().position().get());
  }

  /** Rejects the copies that their topics would, and then runs the append in the sender's order. */
  private <T> CompletableFuture<T> checked(
      GatewayPublisher publisher, PublishSource sender, MessageCopies copies, Supplier<T> append) {
    List<MessageCopy> all = copies.remaining();
    for (MessageCopy copy : all) {
      try {
        publisher.check(copy.topic(), copy.record(), copy.bytes());
      } catch (BrokerException e) {
        RoutingDropReason reason =
            e.error().code() == ErrorCode.RECORD_TOO_LARGE
                ? RoutingDropReason.TOO_LARGE
                : RoutingDropReason.MISSING_KEY;
        copies.reject(copy, reason, e);
      }
    }
    return gate.holds(sender, all)
        ? gate.hold(sender, copies, append)
        : CompletableFuture.completedFuture(append.get());
  }

  private Dispatched appendChecked(
      GatewayPublisher publisher, PublishSource sender, MessageCopies checked, int count) {
    List<MessageCopy> copies = checked.accepted();
    boolean isRouted = checked.isRouted();
    List<CompletableFuture<Void>> appends = new ArrayList<>(copies.size());
    QueuedPublish last = null;
    for (MessageCopy copy : copies) {
      last = publisher.append(copy.topic(), copy.record(), copy.bytes(), sender);
      // A queue that is deleted meanwhile would have lost the message anyway.
      appends.add(BrokerCalls.ignoring(ErrorCode.UNKNOWN_TOPIC, last.committed()));
    }
    CompletableFuture<Void> all = appends.size() == 1 ? appends.getFirst() : Futures.all(appends);
    return new Dispatched(
        count,
        all.handle(
            (_, failure) -> {
              (failure != null ? failed : isRouted ? routed : unroutable).increment();
              if (failure != null) {
                throw GatewayException.from(failure);
              }
              checked.countDrops(drops);
              return isRouted;
            }),
        last == null ? Optional::empty : last::position);
  }

  private GatewayPublisher publisher(String listener) {
    GatewayPublisher known = publishers.get(listener);
    return known != null
        ? known
        : publishers.computeIfAbsent(
            listener, _ -> new GatewayPublisher(node, contexts.apply(listener)));
  }

  private static Counter counter(MeterRegistry registry, String result) {
    return Counter.builder("gateway.messages")
        .description("Messages that were published or forwarded through exchanges")
        .tag("result", result)
        .register(registry);
  }
}
