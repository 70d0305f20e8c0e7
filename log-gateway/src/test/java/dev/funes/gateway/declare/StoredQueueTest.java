package dev.funes.gateway.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.QueueApi;
import dev.funes.broker.RequestContext;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.Message;
import dev.funes.gateway.NodeContexts;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.server.testing.FunesCluster;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class StoredQueueTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void aPurgeWhoseResponseIsLostKeepsLaterMessages() {
    ListenerContext node = NodeContexts.of(CLUSTER, 1);
    Broker broker = node.broker();
    RequestContext context = NodeContexts.anonymous(broker);
    GatewayClient client = node.component(Gateway.class).connect(context, "/").join();
    client.declareQueue(new QueueSpec("jobs", true, false, false, QueueArguments.NONE)).join();
    Message later = new Message("", "jobs", null, new byte[1], List.of());
    AtomicBoolean lost = new AtomicBoolean();
    QueueApi lossy =
        intercept(
            QueueApi.class,
            broker.queues(),
            "purge",
            response ->
                lost.getAndSet(true)
                    ? response
                    : ((CompletableFuture<?>) response)
                        .thenCompose(_ -> client.publish(later, List.of()))
                        .thenRun(() -> {
                          throw new BrokerException(BrokerErrors.unknownOutcome("no response"));
                        }));
    GatewayCaller caller =
        new GatewayCaller(intercept(Broker.class, broker, "queues", _ -> lossy), context, "/");

    var purge = new StoredQueue(caller, null, broker.queueLookup().byName("jobs")).purge();

    assertThatThrownBy(purge::join).hasMessageContaining("may or may not have happened");
    assertThat(client.checkQueue("jobs").join().ready()).isEqualTo(1);
    client.close().join();
  }

  /** Replaces the results of one method of a real object. */
  private static <T> T intercept(Class<T> type, T real, String name, UnaryOperator<Object> change) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              return method.getName().equals(name) ? change.apply(result) : result;
            }));
  }
}
