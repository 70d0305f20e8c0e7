package dev.funes.gateway.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.NodeContexts;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.TopicDelivery;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.TopicSink;
import dev.funes.gateway.TopicSubscription;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** A connection with one session, which records what it is sent. */
public final class TestSession implements TopicSink, AutoCloseable {
  private static final Executor LOOP =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  final List<TopicDelivery> deliveries = new CopyOnWriteArrayList<>();
  final List<Integer> released = new CopyOnWriteArrayList<>();
  final CompletableFuture<GatewayException> failure = new CompletableFuture<>();
  final GatewayClient client;
  public final TopicSession api;
  volatile boolean ready = true;
  volatile boolean acknowledges;

  public TestSession(FunesCluster cluster, int node, Principal principal, SessionSpec spec) {
    ListenerContext parts = NodeContexts.of(cluster, node);
    var context = RequestContext.ofClient(principal, parts.broker().connect("test", ""));
    client = parts.component(Gateway.class).connect(context, "/").join();
    api = client.openSession(spec, this).join();
    api.resume();
  }

  public static Message message(String key, String value, int qos, boolean retain) {
    var headers =
        List.of(
            new Header(MessageHeaders.QOS, Integer.toString(qos).getBytes(UTF_8)),
            new Header(MessageHeaders.RETAIN, Boolean.toString(retain).getBytes(UTF_8)));
    return new Message(TopicSession.EXCHANGE, key, null, value.getBytes(UTF_8), headers);
  }

  static void eventually(Callable<Boolean> condition) {
    await()
        .ignoreException(GatewayException.class)
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(90))
        .until(condition);
  }

  public TestSession subscribe(String pattern, int qos) {
    api.subscribe(
            List.of(
                new TopicSubscription(
                    pattern, qos, false, false, TopicSubscription.Retained.ALWAYS, 0)))
        .join();
    return this;
  }

  public void publish(String key, String value) {
    api.publish(message(key, value, 1, false)).join();
  }

  List<String> values() {
    return deliveries.stream().map(each -> new String(each.message().value(), UTF_8)).toList();
  }

  /** Returns the values so far, once they include this one. */
  public List<String> until(String value) {
    eventually(() -> failure.isDone() || values().contains(value));
    assertThat(failure).isNotDone();
    return values();
  }

  /** Acknowledges every delivery, past and future. */
  public TestSession acknowledging() {
    acknowledges = true;
    LOOP.execute(() -> deliveries.forEach(each -> api.acknowledge(each.id())));
    return this;
  }

  @Override
  public Executor executor() {
    return LOOP;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public void deliver(List<TopicDelivery> batch) {
    if (acknowledges) {
      batch.forEach(each -> api.acknowledge(each.id()));
    }
    deliveries.addAll(batch);
  }

  @Override
  public void release(List<Integer> ids) {
    released.addAll(ids);
  }

  @Override
  public void fail(GatewayException cause) {
    failure.complete(cause);
  }

  @Override
  public void close() {
    client.close().join();
  }
}
