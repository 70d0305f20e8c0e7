package dev.funes.gateway.publish;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.gateway.Caller;
import dev.funes.gateway.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.Published;
import dev.funes.gateway.declare.Definitions;
import dev.funes.gateway.route.Router;
import dev.funes.gateway.route.Routes;
import dev.funes.gateway.route.Targets;
import dev.funes.gateway.tap.Inbox;
import dev.funes.gateway.tap.ReplyAddress;
import dev.funes.gateway.tap.TapAddress;
import dev.funes.record.Header;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a message to the topic of its exchange, to the topic of each stored queue that it is
 * routed to, and to the inbox of each node that has such a tap. It checks no permissions.
 * Thread-safe.
 */
public final class Dispatcher implements AutoCloseable {
  /** The listener under which the gateway's own traffic counts. */
  public static final String LISTENER = "gateway";

  private final ListenerContext node;
  private final Function<String, RequestContext> contexts;
  private final Routes routes;
  private final Router router;
  private final Definitions definitions;
  private final Map<String, Publisher> publishers = new ConcurrentHashMap<>();
  private final SchemaGate gate;
  private final Counter routed;
  private final Counter unroutable;
  private final Counter failed;

  /** The forwarders limit what they have in flight themselves. */
  private final Sender forwarders =
      new Sender() {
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
      Supplier<Optional<Published.Position>> position) {
    CompletableFuture<Published> located() {
      return committed.thenApply(routed -> new Published(routed, position.get()));
    }
  }

  /**
   * @param contexts opens a connection with the node's authority for a listener
   */
  public Dispatcher(
      ListenerContext node,
      Function<String, RequestContext> contexts,
      Routes routes,
      Definitions definitions) {
    this.node = node;
    this.contexts = contexts;
    this.routes = routes;
    this.router = new Router(routes, node.clock());
    this.definitions = definitions;
    this.gate = new SchemaGate(node.broker().schemaCheck(), node.executor());
    MeterRegistry registry = node.broker().metrics().registry();
    this.routed = counter(registry, "routed");
    this.unroutable = counter(registry, "unroutable");
    this.failed = counter(registry, "failed");
    Gauge.builder(
            "gateway.unconfirmed.bytes",
            publishers,
            all -> all.values().stream().mapToLong(Publisher::bytes).sum())
        .description("Bytes of the published messages that are not committed yet, for each copy")
        .register(registry);
  }

  /** Opens the publishing side of a client. */
  public ClientPublisher open(Caller caller, int number) {
    return new ClientPublisher(caller, number, this, routes, router, definitions);
  }

  /** Returns the targets of a message, for a forwarder. */
  public Targets route(String virtualHost, Message message) {
    return router.route(virtualHost, message, List.of(message.routingKey()));
  }

  /**
   * Routes a message through its exchange, for a forwarder. Calls keep their order while {@link
   * Routes#ready} is complete, which the caller waits for first.
   *
   * @param skipQueue selects stored queues, by resource name, that get no copy
   * @param keepInExchangeTopic false if the message comes from that topic. Otherwise it is a dead
   *     letter, which loses its deduplication id
   * @return false if the message reached no queue, or the exchange does not exist
   */
  public CompletableFuture<Boolean> forward(
      String virtualHost,
      Message message,
      Predicate<String> skipQueue,
      boolean keepInExchangeTopic) {
    return Futures.call(
        () -> {
          Targets targets = router.route(virtualHost, message, List.of(message.routingKey()));
          targets.queues().removeIf(skipQueue);
          targets.notified().removeIf(each -> skipQueue.test(each.queue()));
          String topic = ResourceNames.exchangeTopic(virtualHost, message.exchange());
          String kept = keepInExchangeTopic && routes.exchangeOfTopic(topic) != null ? topic : null;
          Outgoing record =
              keepInExchangeTopic ? record(message).withDeduplicationId(null) : record(message);
          Function<Targets, CompletableFuture<Boolean>> send =
              part -> dispatch(LISTENER, forwarders, record, kept, part).committed();
          return keepInExchangeTopic
              ? send.apply(targets)
              : SeparateTargets.send(targets, this::topicOf, send);
        });
  }

  /**
   * Appends a record to a topic, for a forwarder, without its deduplication id. Fails with
   * UNKNOWN_TOPIC if there is none.
   */
  public CompletableFuture<Void> append(
      String topic, byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    return Futures.call(
        () -> {
          Topic found = node.broker().view().topic(topic);
          if (found == null) {
            throw new BrokerException(Errors.unknownTopic(topic));
          }
          Outgoing record =
              new Outgoing(node.clock().millis(), key, value, headers).withDeduplicationId(null);
          List<Copy> copy = List.of(new Copy(found, record, record.bytes()));
          Publisher publisher = publisher(LISTENER);
          publisher.check(found, record, record.bytes());
          Supplier<Queued> append =
              () -> publisher.append(found, record, record.bytes(), forwarders);
          return (gate.holds(forwarders, copy)
                  ? gate.hold(forwarders, copy, append).thenCompose(Queued::committed)
                  : append.get().committed())
              .thenAccept(_ -> {});
        });
  }

  @Override
  public void close() {
    publishers.values().forEach(Publisher::close);
  }

  Outgoing record(Message message) {
    return new Outgoing(
        node.clock().millis(), message.key(), message.value(), message.recordHeaders());
  }

  /** Returns the topic that a stored queue reads; null if there is no such queue. */
  @Nullable Topic topicOf(String queue) {
    CatalogEntry entry = routes.catalog().get(CatalogKind.QUEUE, queue);
    return entry == null ? null : node.broker().view().topic(entry.topicId());
  }

  /** Throws, and appends nothing, if one of the topics would reject the record. */
  Dispatched dispatch(
      String listener,
      Sender sender,
      Outgoing record,
      @Nullable String exchangeTopic,
      Targets targets) {
    GatewayLimits.require(
        "the stored queues of a message",
        (long) targets.queues().size() + targets.notified().size(),
        GatewayLimits.COPIES_MAX);
    long bytes = record.bytes();
    List<Copy> copies = new ArrayList<>(targets.queues().size() + 1);
    Set<String> topics = HashSet.newHashSet(targets.queues().size());
    targets.queues().forEach(queue -> addQueueCopy(queue, record, bytes, topics, copies));
    for (Targets.Notified each : targets.notified()) {
      Outgoing copy = record(each.message()).withDeduplicationId(record.deduplicationId());
      addQueueCopy(each.queue(), copy, copy.bytes(), topics, copies);
    }
    if (!targets.taps().isEmpty()) {
      addInboxCopies(record, targets.taps(), copies);
    }
    boolean isRouted = !copies.isEmpty() || targets.reachesUrl();
    Topic kept = exchangeTopic == null ? null : node.broker().view().topic(exchangeTopic);
    if (kept != null) {
      copies.add(new Copy(kept, record, bytes));
    }
    // The router of an ordered exchange makes the other copies, from the exchange's topic.
    return append(
        listener,
        sender,
        copies,
        kept != null && targets.isOrdered() ? copies.size() - 1 : 0,
        isRouted);
  }

  /** Queues that read the same topic share one copy. */
  private void addQueueCopy(
      String queue, Outgoing record, long bytes, Set<String> topics, List<Copy> copies) {
    Topic topic = topicOf(queue);
    if (topic != null && !ResourceNames.isReserved(topic.name()) && topics.add(topic.name())) {
      copies.add(new Copy(topic, record, bytes));
    }
  }

  /** Appends a reply to the topic that a native requester reads, if that exists. */
  Dispatched reply(String listener, Sender sender, ReplyAddress to, Message reply) {
    Topic topic = node.broker().view().topic(to.topic());
    if (topic == null) {
      unroutable.increment();
      return new Dispatched(0, CompletableFuture.completedFuture(false), Optional::empty);
    }
    List<Header> headers = reply.headers();
    var record =
        new Outgoing(
            node.clock().millis(), ReplyAddress.key(headers), reply.value(), to.headers(headers));
    return append(listener, sender, List.of(new Copy(topic, record, record.bytes())), 0, true);
  }

  /** Checks all copies, and appends those from the index {@code first} on. */
  private Dispatched append(
      String listener, Sender sender, List<Copy> copies, int first, boolean isRouted) {
    Publisher publisher = publisher(listener);
    copies.forEach(copy -> publisher.check(copy.topic(), copy.record(), copy.bytes()));
    List<Copy> written = copies.subList(first, copies.size());
    if (!gate.holds(sender, copies)) {
      return appendChecked(publisher, sender, written, copies.size(), isRouted);
    }
    CompletableFuture<Dispatched> passed =
        gate.hold(
            sender,
            copies,
            () -> appendChecked(publisher, sender, written, copies.size(), isRouted));
    return new Dispatched(
        copies.size(),
        passed.thenCompose(Dispatched::committed),
        () -> passed.resultNow().position().get());
  }

  private Dispatched appendChecked(
      Publisher publisher, Sender sender, List<Copy> copies, int count, boolean isRouted) {
    List<CompletableFuture<Void>> appends = new ArrayList<>(copies.size());
    Queued last = null;
    for (Copy copy : copies) {
      last = publisher.append(copy.topic(), copy.record(), copy.bytes(), sender);
      // A queue that is deleted meanwhile would have lost the message anyway.
      appends.add(Futures.ignoring(ErrorCode.UNKNOWN_TOPIC, last.committed()));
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
              return isRouted;
            }),
        last == null ? Optional::empty : last::position);
  }

  private void addInboxCopies(Outgoing record, Set<TapAddress> taps, List<Copy> copies) {
    Map<Integer, List<String>> byNode = new HashMap<>();
    taps.forEach(tap -> byNode.computeIfAbsent(tap.node(), _ -> new ArrayList<>()).add(tap.id()));
    byNode.forEach(
        (id, tapIds) -> {
          tapIds.sort(null);
          Topic inbox = node.broker().view().topic(Inbox.topic(id));
          for (int from = 0; inbox != null && from < tapIds.size(); from += Inbox.TAPS_MAX) {
            int to = Math.min(tapIds.size(), from + Inbox.TAPS_MAX);
            Outgoing addressed =
                forInbox(record, from).with(Inbox.header(tapIds.subList(from, to)));
            copies.add(new Copy(inbox, addressed, addressed.bytes()));
          }
        });
  }

  /** The copies for one inbox share a partition, where they must not count as duplicates. */
  private static Outgoing forInbox(Outgoing record, int firstTap) {
    byte[] id = record.deduplicationId();
    return id == null || firstTap == 0
        ? record
        : record.withDeduplicationId(
            ByteBuffer.allocate(id.length + Integer.BYTES).put(id).putInt(firstTap).array());
  }

  private Publisher publisher(String listener) {
    Publisher known = publishers.get(listener);
    return known != null
        ? known
        : publishers.computeIfAbsent(listener, _ -> new Publisher(node, contexts.apply(listener)));
  }

  private static Counter counter(MeterRegistry registry, String result) {
    return Counter.builder("gateway.messages")
        .description("Messages that were published or forwarded through exchanges")
        .tag("result", result)
        .register(registry);
  }
}
