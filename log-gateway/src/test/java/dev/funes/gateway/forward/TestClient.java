package dev.funes.gateway.forward;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.NodeContexts;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.gateway.declare.DefinitionRemover;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.gateway.publish.MessageDispatcher;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.transientqueue.TransientQueues;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.record.Header;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import dev.funes.time.ClusterTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** A client of one node's gateway, whose methods wait for their results. */
final class TestClient {
  final GatewayClient api;
  final Broker broker;
  final RequestContext context;
  private final ListenerContext node;
  private final int nodeId;

  TestClient(FunesCluster cluster, int nodeId) {
    this(cluster, nodeId, Principal.ANONYMOUS, "");
  }

  TestClient(FunesCluster cluster, int nodeId, Principal principal, String host) {
    this.nodeId = nodeId;
    node = NodeContexts.of(cluster, nodeId);
    broker = node.broker();
    context = RequestContext.ofClient(principal, broker.connect("test", host));
    api =
        BrokerCalls.retryIdempotent(() -> node.component(Gateway.class).connect(context, "/"))
            .join();
  }

  static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(assertion);
  }

  static String text(Message message) {
    return new String(message.value(), UTF_8);
  }

  static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }

  void exchange(String name, ExchangeType type, boolean autoDelete) {
    api.declareExchange(new ExchangeSpec(name, type, true, autoDelete, false, Optional.empty()))
        .join();
  }

  void delayedExchange(String name) {
    api.declareExchange(
            new ExchangeSpec(
                name,
                ExchangeType.EXCHANGE_TYPE_FANOUT,
                true,
                false,
                false,
                Optional.empty(),
                true,
                Optional.empty(),
                Optional.empty(),
                ArgumentTable.EMPTY))
        .join();
  }

  void queue(String name, QueueArguments arguments) {
    api.declareQueue(new QueueSpec(name, true, false, false, arguments)).join();
  }

  void exclusiveQueue(String name, QueueArguments arguments) {
    api.declareQueue(new QueueSpec(name, false, true, false, arguments)).join();
  }

  void bind(String exchange, String queue, String key) {
    api.bind(new BindingSpec(exchange, queue, false, key, Map.of(), Set.of())).join();
  }

  boolean publish(String exchange, String key, String value, Header... headers) {
    var message = new Message(exchange, key, null, value.getBytes(UTF_8), List.of(headers));
    return api.publish(message, List.of()).join();
  }

  /** Declares a fanout exchange, and queues that are bound to it. */
  void fanout(String exchange, String... queues) {
    exchange(exchange, ExchangeType.EXCHANGE_TYPE_FANOUT, false);
    for (String queue : queues) {
      queue(queue, QueueArguments.NONE);
      bind(exchange, queue, "");
    }
  }

  QueueFigures figures(String queue) {
    var request = DescribeQueueRequest.newBuilder().setName(queue).build();
    return broker.queues().describe(context, request).join().getSummary().getFigures();
  }

  void awaitReady(String queue, long count) {
    await(() -> assertThat(broker.queueLookup().byName(queue)).as(queue).isNotNull());
    await(() -> assertThat(figures(queue).getReady()).as(queue).isEqualTo(count));
  }

  void awaitDropped(String queue, String reason, long count) {
    await(() -> assertThat(figures(queue).getDroppedTotalMap()).isEqualTo(Map.of(reason, count)));
  }

  /** Waits until the explanation of the queue has advice with the text. */
  void awaitAdvice(String queue, String text) {
    var request = ExplainRequest.newBuilder().setQueue(queue).build();
    await(() ->
        assertThat(broker.diagnostics().explain(context, request).join().getFindingsList())
            .map(Finding::getAdvice)
            .anyMatch(advice -> advice.contains(text)));
  }

  Consumer consume(String queue) {
    Consumer consumer = new Consumer();
    return consumer.start(api.subscribe(queue, false, consumer));
  }

  Consumer consumeReplies() {
    Consumer consumer = new Consumer();
    return consumer.start(api.subscribeToReplies(consumer));
  }

  double count(String meter, String tag, String value) {
    return broker.metrics().registry().get("funes." + meter).tag(tag, value).counter().count();
  }

  /** Returns the parts of a second gateway on the node, which considers every client connected. */
  ForwardContext parts() {
    RoutingTable routes = new RoutingTable(broker.catalog());
    DefinitionWriter definitions = new DefinitionWriter(broker, routes);
    return new ForwardContext(
        broker,
        context,
        nodeId,
        routes,
        definitions,
        new MessageDispatcher(node, _ -> context, routes, definitions),
        new DefinitionRemover(broker, context, routes, definitions),
        new TransientQueues(broker, context, nodeId, node.clock()),
        _ -> true);
  }

  /** Returns a second dispatcher on the node, whose clock is behind. */
  MessageDispatcher dispatcherOfThePast(Duration ago) {
    ForwardContext parts = parts();
    parts.routes().sync().join();
    var past =
        new ListenerContext(
            broker,
            node.executor(),
            node.timer(),
            ClusterTime.of(InstantSource.offset(node.clock(), ago.negated())),
            node.components());
    RequestContext own =
        RequestContext.ofClient(
            new Principal("node", Principal.Kind.NODE, Principal.NEVER, 0),
            broker.connect("test", ""));
    return new MessageDispatcher(past, _ -> own, parts.routes(), parts.definitions());
  }

  /** Returns a sweeper that waits for neither nodes nor consumers to return. */
  DefinitionSweeper impatientSweeper() {
    ForwardContext parts = parts();
    var meters = new ForwardMeters(broker.metrics().registry());
    return new DefinitionSweeper(
        parts, new AbandonedQueues(parts, meters), new UnusedQueues(parts, meters, 1), 0);
  }

  /** Collects the messages of one subscription. */
  final class Consumer implements MessageSink {
    final CompletableFuture<GatewayException> failure = new CompletableFuture<>();
    final BlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    String queue;

    Message next(Disposition disposition) throws InterruptedException {
      ReceivedMessage next = received.poll(60, TimeUnit.SECONDS);
      assertThat(next).as("a message from " + queue).isNotNull();
      Message message = next.takeMessage();
      api.settle(List.of(next), disposition).join();
      return message;
    }

    Message next() throws InterruptedException {
      return next(Disposition.ACK);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void deliver(List<ReceivedMessage> messages) {
      received.addAll(messages);
    }

    @Override
    public void fail(GatewayException cause) {
      failure.complete(cause);
    }

    private Consumer start(CompletableFuture<ConsumerSubscription> subscription) {
      queue = subscription.join().queue();
      subscription.join().grant(1_000);
      return this;
    }
  }
}
