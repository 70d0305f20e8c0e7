package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.RequestContext;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/** A client of one node's gateway, with blocking calls. */
final class TestClient implements AutoCloseable {
  final Broker broker;
  final RequestContext context;
  final GatewayClient api;

  TestClient(FunesCluster cluster, int node, Principal principal, String virtualHost) {
    this(NodeContexts.of(cluster, node), principal, virtualHost);
  }

  TestClient(ListenerContext parts, Principal principal, String virtualHost) {
    broker = parts.broker();
    context = RequestContext.ofClient(principal, broker.connect("test", ""));
    api = parts.component(Gateway.class).connect(context, virtualHost).join();
  }

  TestClient(FunesCluster cluster, int node) {
    this(cluster, node, Principal.ANONYMOUS, "/");
  }

  static GatewayException failure(CompletableFuture<?> operation) {
    Throwable thrown = operation.handle((_, failure) -> failure).join();
    assertThat(thrown).as("the failure").isNotNull();
    return GatewayException.from(thrown);
  }

  static GatewayException.Kind kind(CompletableFuture<?> operation) {
    return failure(operation).kind();
  }

  static QueueSpec durable(String name) {
    return new QueueSpec(name, true, false, false, QueueArguments.NONE);
  }

  static QueueSpec exclusive(String name) {
    return new QueueSpec(name, false, true, false, QueueArguments.NONE);
  }

  /** The empty exchange name is the default exchange; null means none. */
  static QueueArguments arguments(long ttlMillis, String deadLetterExchange) {
    OptionalLong none = OptionalLong.empty();
    return new QueueArguments(
        OptionalLong.of(ttlMillis),
        none,
        none,
        none,
        none,
        Optional.ofNullable(deadLetterExchange),
        Optional.empty(),
        false);
  }

  static ExchangeSpec exchange(String name, ExchangeType type) {
    return new ExchangeSpec(name, type, true, false, false, Optional.empty());
  }

  static BindingSpec toQueue(String exchange, String queue, String key) {
    return new BindingSpec(exchange, queue, false, key, Map.of(), Set.of());
  }

  static BindingSpec toExchange(String exchange, String destination, String key) {
    return new BindingSpec(exchange, destination, true, key, Map.of(), Set.of());
  }

  static String text(ReceivedMessage received) {
    return new String(received.takeMessage().value(), UTF_8);
  }

  void queues(String... names) {
    Futures.all(Stream.of(names).map(name -> api.declareQueue(durable(name))).toList()).join();
  }

  CompletableFuture<Boolean> publish(String exchange, String key, String value) {
    return api.publish(
        new Message(exchange, key, null, value.getBytes(UTF_8), List.of()), List.of());
  }

  long ready(String queue) {
    return api.checkQueue(queue).join().ready();
  }

  ReceivedMessage get(String queue) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .until(() -> api.get(queue).join(), Optional::isPresent)
        .orElseThrow()
        .received();
  }

  long endOffset(String topic) {
    return BrokerCalls.retryIdempotent(() ->
            broker
                .log()
                .listOffsets(context, List.of(OffsetQuery.latest(topic, 0)))
                .thenApply(results -> {
                  if (results.getFirst() instanceof OffsetResult.Failed failed) {
                    throw new BrokerException(failed.error());
                  }
                  return results.getFirst().offset();
                }))
        .join();
  }

  @Override
  public void close() {
    api.close().join();
    context.connection().close();
  }

  /** Keeps what a subscription delivers. */
  static final class Sink implements MessageSink {
    final CompletableFuture<GatewayException> failure = new CompletableFuture<>();
    private final BlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();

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

    List<ReceivedMessage> take(int count) throws InterruptedException {
      List<ReceivedMessage> taken = new ArrayList<>();
      while (taken.size() < count) {
        taken.add(received.take());
      }
      return taken;
    }
  }
}
