package dev.funes.gateway.publish;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.DeduplicationWindow;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.PublishResult;
import dev.funes.gateway.ReplyAddress;
import dev.funes.gateway.RoutingKeys;
import dev.funes.gateway.ScheduledMessages;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.gateway.route.BindingRouter;
import dev.funes.gateway.route.DeclarationAuthors;
import dev.funes.gateway.route.FormerBinding;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.route.SubscriberSearch;
import dev.funes.gateway.transientqueue.InboxReports;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Exchange;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.record.PublisherIds;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
  private final RoutingTable routes;
  private final BindingRouter router;
  private final DeclarationAuthors authors;
  private final DefinitionWriter definitions;
  private final ExchangeCopyRule exchangeCopies;
  private final CopyAppender appender;
  private final DropCounts drops;
  private final SubscriberSearch subscribers;
  private final InboxReports inboxes;
  private final RejectedMessages rejected;

  /**
   * The forwarders to one exchange or queue, so that a target without a leader delays no others.
   * They limit what they have in flight themselves.
   */
  private record Forwarders(String router, String queue) implements PublishSource {
    static Forwarders of(Message message, RouteTargets targets) {
      return new Forwarders(
          targets.router(), message.exchange().isEmpty() ? message.routingKey() : "");
    }

    @Override
    public int number() {
      return 0;
    }

    @Override
    public void pauseUntil(CompletableFuture<Void> room) {}
  }

  /** The forwarders that choose a partition of a topic themselves. */
  private record ToPartition(String topic, int number) implements PublishSource {
    @Override
    public boolean ignoresKeys() {
      return true;
    }

    @Override
    public void pauseUntil(CompletableFuture<Void> room) {}
  }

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
    this.drops = new DropCounts(node.broker());
    this.appender = new CopyAppender(node, contexts, drops);
    this.routes = routes;
    this.inboxes = new InboxReports(node.broker(), node.executor());
    this.subscribers = new SubscriberSearch(node.broker());
    this.authors =
        new DeclarationAuthors(node.broker(), () -> appender.publisher(LISTENER).connection());
    this.router = new BindingRouter(routes, authors, node.clock());
    this.definitions = definitions;
    this.rejected = new RejectedMessages(node, appender, new Forwarders("", ""));
    this.exchangeCopies = new ExchangeCopyRule(node);
  }

  /** Opens the publishing side of a client. */
  public ClientPublisher open(GatewayCaller caller, int number) {
    return new ClientPublisher(caller, number, null, this, routes, router, definitions);
  }

  /** Returns the targets of a message, for a forwarder. See {@link BindingRouter#route}. */
  public RouteTargets route(String virtualHost, Message message, Author author) {
    return router.route(virtualHost, message, RoutingKeys.all(message), author, false);
  }

  /** See {@link BindingRouter#routeRecord}. */
  public RouteTargets routeRecord(String virtualHost, Message message, List<FormerBinding> former) {
    return router.routeRecord(virtualHost, message, RoutingKeys.all(message), former);
  }

  /** Returns the targets of a message whose delay in this exchange has ended. */
  public RouteTargets routeDue(Exchange exchange, Message message) {
    var here =
        new Message(
            exchange.getName(),
            message.routingKey(),
            message.key(),
            message.value(),
            message.headers());
    RouteTargets targets =
        router.route(
            exchange.getVirtualHost(),
            here,
            RoutingKeys.all(here),
            Author.getDefaultInstance(),
            true);
    targets.markDue();
    return targets;
  }

  public DeclarationAuthors authors() {
    return authors;
  }

  /**
   * Copies a record of an exchange's topic to each target that accepts it, and leaves the others in
   * {@link RouteTargets#refusals}. Calls keep their order.
   *
   * @return false if it reached no queue
   */
  public CompletableFuture<Boolean> forwardRecord(Message message, RouteTargets targets) {
    return Futures.call(() ->
        dispatch(
                LISTENER,
                Forwarders.of(message, targets),
                record(message),
                null,
                targets,
                AcceptanceRule.EACH)
            .committed());
  }

  /**
   * Publishes a dead letter, without its deduplication id. It fails if a target rejects it for
   * another reason than its length. Calls keep their order.
   *
   * @return false if it reached no queue
   */
  public CompletableFuture<Boolean> forwardDeadLetter(
      String virtualHost, Message message, RouteTargets targets) {
    return Futures.call(() -> {
      targets.requireWithinLimit(node.broker().queueLookup());
      String topic = ResourceNames.exchangeTopic(virtualHost, message.exchange());
      String kept = routes.exchangeOfTopic(topic) != null ? topic : null;
      PublishRecord record = record(message).withDeduplicationId(null);
      return dispatch(
              LISTENER, Forwarders.of(message, targets), record, kept, targets, AcceptanceRule.ANY)
          .committed();
    });
  }

  /** Call it before any message is published. */
  public void setOverflowTarget(OverflowTarget target) {
    appender.setOverflowTarget(target);
  }

  public SubscriberSearch subscribers() {
    return subscribers;
  }

  public RejectedMessages rejected() {
    return rejected;
  }

  public DropCounts drops() {
    return drops;
  }

  /**
   * Appends a record to a queue's topic, for a forwarder, with the given deduplication id or none.
   * Fails with UNKNOWN_TOPIC if there is none, with FULL if the queue rejects it, and with
   * ACCESS_DENIED unless the author may write to it.
   *
   * @param queue empty if no length limit applies
   */
  public CompletableFuture<Void> append(
      Author author,
      String queue,
      String topic,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      byte @Nullable [] deduplicationId) {
    PublishRecord record =
        new PublishRecord(node.clock().millis(), key, value, headers)
            .withDeduplicationId(deduplicationId);
    return transfer(author, new Forwarders("", queue), queue, topic, record);
  }

  /**
   * Like {@link #append}, without a length limit.
   *
   * @param partition is taken modulo the topic's partition count
   */
  public CompletableFuture<Void> appendToPartition(
      Author author,
      String topic,
      int partition,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    var record = new PublishRecord(node.clock().millis(), key, value, headers);
    return transfer(author, new ToPartition(topic, partition), "", topic, record);
  }

  private CompletableFuture<Void> transfer(
      Author author, PublishSource sender, String queue, String topic, PublishRecord record) {
    return Futures.call(() -> {
      authors.requireWrite(author, topic);
      Topic found = node.broker().view().topic(topic);
      if (found == null) {
        throw new BrokerException(BrokerErrors.unknownTopic(topic));
      }
      return appender.transfer(sender, queue, found, record);
    });
  }

  @Override
  public void close() {
    appender.close();
  }

  GatewayPublisher publisher(String listener) {
    return appender.publisher(listener);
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
    if (acceptance == AcceptanceRule.ANY) {
      copies.exemptFromWindows(); // A dead letter may return to the queue that has its id.
    }
    targets.queues().forEach((queue, topic) -> copies.addForQueue(queue, topic, record, bytes));
    for (RouteTargets.Notified each : targets.notified()) {
      PublishRecord copy = notification(each, record);
      copies.addForQueue(each.queue(), each.topic(), copy, copy.bytes());
      each.fallback()
          .ifPresent(to ->
              copies.addFallback(each.queue(), new MessageCopy(to.topic(), copy, copy.bytes())));
    }
    for (String name : targets.urlTopics()) {
      Topic topic = node.broker().view().topic(name);
      if (topic != null) {
        copies.addForReaders(new MessageCopy(topic, record, bytes));
      }
    }
    for (String name : targets.delayingTopics()) {
      Topic topic = node.broker().view().topic(name);
      if (topic != null) {
        copies.addForReaders(scheduled(topic, record));
      }
    }
    if (!targets.transientQueues().isEmpty()) {
      copies.addForTransientQueues(record, node.broker().view(), inboxes::isFull);
    }
    String sessionTopic = targets.sessionTopic();
    Topic ofSessions = sessionTopic == null ? null : node.broker().view().topic(sessionTopic);
    if (ofSessions != null && !targets.urlTopics().contains(sessionTopic)) {
      // The topic has stored the id already if the router has read the record from it.
      PublishRecord copy = targets.hasReaders() ? record.withDeduplicationId(null) : record;
      copies.addForSessions(forSessions(ofSessions, copy, bytes));
    }
    Topic kept = exchangeTopic == null ? null : node.broker().view().topic(exchangeTopic);
    if (kept != null
        && !targets.omitsExchangeCopy()
        && !targets.delayingTopics().contains(kept.name())
        && exchangeCopies.needsCopy(kept, record, targets)) {
      copies.addForExchange(
          targets.hasReaders()
              ? forSessions(kept, record, bytes)
              : new MessageCopy(kept, record, bytes));
    }
    return appender.append(listener, sender, copies);
  }

  /**
   * An envelope has none of the publisher's headers, and differs at each resend. A queue that
   * deduplicates needs the id and the content of the original.
   */
  private PublishRecord notification(RouteTargets.Notified to, PublishRecord original) {
    PublishRecord copy = record(to.message()).withDeduplicationId(original.deduplicationId());
    DeduplicationWindow window = node.broker().queueLookup().deduplication(to.topic());
    if (!window.isOn()
        || PublisherIds.of(copy.headers(), false) != null
        || PublisherIds.of(original.headers(), window.usesMessageId()) == null) {
      return copy;
    }
    byte[] id = PublisherIds.of(original.headers(), false);
    return (id == null ? copy : copy.with(new Header(PublisherIds.IDEMPOTENCY_KEY, id)))
        .with(wrappedDigest(original));
  }

  private static Header wrappedDigest(PublishRecord original) {
    int digest = PublisherIds.contentDigest(original.key(), original.value(), original.headers());
    return new Header(
        MessageHeaders.WRAPPED_DIGEST, Integer.toString(digest).getBytes(StandardCharsets.UTF_8));
  }

  /** Sessions read in order and cannot wait for a record, so the router appends it when due. */
  private MessageCopy forSessions(Topic topic, PublishRecord record, long bytes) {
    return MessageTimes.deliverAtMillis(record.headers()) > record.timestampMillis()
        ? scheduled(topic, record)
        : new MessageCopy(topic, record, bytes);
  }

  private static MessageCopy scheduled(Topic topic, PublishRecord record) {
    long now = record.timestampMillis();
    var waiting =
        new PublishRecord(
            now, record.key(), record.value(), ScheduledMessages.schedule(record.headers(), now));
    return new MessageCopy(topic, waiting, waiting.bytes());
  }

  /** Appends a reply to the topic that a native requester reads, if that exists. */
  Dispatched reply(String listener, PublishSource sender, ReplyAddress to, Message reply) {
    Topic topic = node.broker().view().topic(to.topic());
    if (topic == null) {
      return appender.unroutable();
    }
    List<Header> headers = reply.headers();
    var record =
        new PublishRecord(
            node.clock().millis(), ReplyAddress.key(headers), reply.value(), to.headers(headers));
    return appender.append(listener, sender, MessageCopies.only(topic, record));
  }
}
