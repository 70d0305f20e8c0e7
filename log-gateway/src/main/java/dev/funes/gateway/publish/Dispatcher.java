package dev.funes.gateway.publish;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.gateway.Caller;
import dev.funes.gateway.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.Published;
import dev.funes.gateway.declare.Definitions;
import dev.funes.gateway.route.Authors;
import dev.funes.gateway.route.Drop;
import dev.funes.gateway.route.Router;
import dev.funes.gateway.route.Routes;
import dev.funes.gateway.route.Targets;
import dev.funes.gateway.tap.ReplyAddress;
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
 * routed to, and to the inbox of each node that has such a tap. Its callers and the router check
 * permissions. Thread-safe.
 */
public final class Dispatcher implements AutoCloseable {
  /** The listener under which the gateway's own traffic counts. */
  public static final String LISTENER = "gateway";

  private final ListenerContext node;
  private final Function<String, RequestContext> contexts;
  private final Routes routes;
  private final Router router;
  private final Authors authors;
  private final Definitions definitions;
  private final Map<String, Publisher> publishers = new ConcurrentHashMap<>();
  private final SchemaGate gate;
  private final DropCounts drops;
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
    this.authors = new Authors(node.broker(), () -> publisher(LISTENER).connection());
    this.router = new Router(routes, authors, node.clock());
    this.definitions = definitions;
    this.drops = new DropCounts(node.broker());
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

  /** Returns the targets of a message, for a forwarder. See {@link Router#route}. */
  public Targets route(String virtualHost, Message message, Author author) {
    return router.route(virtualHost, message, List.of(message.routingKey()), author);
  }

  public Authors authors() {
    return authors;
  }

  /**
   * Copies a record of an exchange's topic to each target that accepts it. Calls keep their order.
   *
   * @return false if it reached no queue
   */
  public CompletableFuture<Boolean> forwardRecord(Message message, Targets targets) {
    return Futures.call(
        () ->
            dispatch(LISTENER, forwarders, record(message), null, targets, Acceptance.EACH)
                .committed());
  }

  /**
   * Publishes a dead letter, without its deduplication id. It fails if every target rejects it.
   * Calls keep their order.
   *
   * @return false if it reached no queue
   */
  public CompletableFuture<Boolean> forwardDeadLetter(
      String virtualHost, Message message, Targets targets) {
    return Futures.call(
        () -> {
          targets.requireWithinLimit();
          String topic = ResourceNames.exchangeTopic(virtualHost, message.exchange());
          String kept = routes.exchangeOfTopic(topic) != null ? topic : null;
          Outgoing record = record(message).withDeduplicationId(null);
          return dispatch(LISTENER, forwarders, record, kept, targets, Acceptance.ANY).committed();
        });
  }

  public DropCounts drops() {
    return drops;
  }

  /**
   * Appends a record to a topic, for a forwarder, without its deduplication id. Fails with
   * UNKNOWN_TOPIC if there is none, and with ACCESS_DENIED unless the author may write to it.
   */
  public CompletableFuture<Void> append(
      Author author,
      String topic,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    return Futures.call(
        () -> {
          authors.requireWrite(author, topic);
          Topic found = node.broker().view().topic(topic);
          if (found == null) {
            throw new BrokerException(Errors.unknownTopic(topic));
          }
          Outgoing record =
              new Outgoing(node.clock().millis(), key, value, headers).withDeduplicationId(null);
          Publisher publisher = publisher(LISTENER);
          return checked(
                  publisher,
                  forwarders,
                  Copies.only(found, record),
                  () -> publisher.append(found, record, record.bytes(), forwarders))
              .thenCompose(Queued::committed)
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

  /** Appends nothing if the message fails because of a rejection. */
  Dispatched dispatch(
      String listener,
      Sender sender,
      Outgoing record,
      @Nullable String exchangeTopic,
      Targets targets,
      Acceptance acceptance) {
    long bytes = record.bytes();
    Copies copies = new Copies(targets, acceptance);
    targets.queues().forEach((queue, topic) -> copies.addForQueue(queue, topic, record, bytes));
    for (Targets.Notified each : targets.notified()) {
      Outgoing copy = record(each.message()).withDeduplicationId(record.deduplicationId());
      copies.addForQueue(each.queue(), each.topic(), copy, copy.bytes());
    }
    if (!targets.taps().isEmpty()) {
      copies.addForTaps(record, targets.taps(), node.broker().view());
    }
    Topic kept = exchangeTopic == null ? null : node.broker().view().topic(exchangeTopic);
    if (kept != null) {
      copies.addForExchange(new Copy(kept, record, bytes));
    }
    return append(listener, sender, copies);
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
    return append(listener, sender, Copies.only(topic, record));
  }

  private Dispatched append(String listener, Sender sender, Copies copies) {
    Publisher publisher = publisher(listener);
    int count = copies.remaining().size();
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
      Publisher publisher, Sender sender, Copies copies, Supplier<T> append) {
    List<Copy> all = copies.remaining();
    for (Copy copy : all) {
      try {
        publisher.check(copy.topic(), copy.record(), copy.bytes());
      } catch (BrokerException e) {
        Drop reason =
            e.error().code() == ErrorCode.RECORD_TOO_LARGE ? Drop.TOO_LARGE : Drop.MISSING_KEY;
        copies.reject(copy, reason, e);
      }
    }
    return gate.holds(sender, all)
        ? gate.hold(sender, copies, append)
        : CompletableFuture.completedFuture(append.get());
  }

  private Dispatched appendChecked(Publisher publisher, Sender sender, Copies checked, int count) {
    List<Copy> copies = checked.accepted();
    boolean isRouted = checked.isRouted();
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
              checked.countDrops(drops);
              return isRouted;
            }),
        last == null ? Optional::empty : last::position);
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
