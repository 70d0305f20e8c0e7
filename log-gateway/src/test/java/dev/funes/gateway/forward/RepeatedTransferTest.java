package dev.funes.gateway.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Broker;
import dev.funes.broker.QueueApi;
import dev.funes.gateway.Disposition;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.server.testing.FunesCluster;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class RepeatedTransferTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);
  private final TestClient client = new TestClient(CLUSTER, 1);

  @Test
  void aFifoQueueStoresADeadLetterOnceIfAFormerLeaderForwardsItToo() throws Exception {
    QueueApi queues = client.broker.queues();
    for (String name : List.of("source", "dead.fifo")) {
      queues
          .create(
              client.context,
              CreateQueueRequest.newBuilder()
                  .setName(name)
                  .setSettings(QueueSettings.newBuilder().setOrderedByKey(true))
                  .build())
          .join();
    }
    client.publish("", "source", "a");
    client.consume("source").next(Disposition.REJECT);
    var page =
        queues.deadLetters(
            client.context, ListDeadLettersRequest.newBuilder().setQueue("source").build());
    assertThat(page.join().getDeadLettersList()).hasSize(1);
    var policy =
        DeadLetterPolicy.newBuilder()
            .setAction(DeadLetterPolicy.Action.TO_QUEUE)
            .setTarget("dead.fifo");
    long id =
        queues
            .alter(
                client.context,
                AlterQueueRequest.newBuilder()
                    .setName("source")
                    .setSettings(QueueSettings.newBuilder().setDeadLetters(policy))
                    .build())
            .join()
            .getQueue()
            .getQueueId();
    client.awaitReady("dead.fifo", 1);

    Broker stale =
        returning(
            Broker.class,
            client.broker,
            "queues",
            returning(QueueApi.class, queues, "deadLettersOfPartition", page));
    ForwardContext parts = client.parts();
    var former =
        new ForwardContext(
            stale,
            parts.own(),
            parts.self(),
            parts.routes(),
            parts.definitions(),
            parts.dispatcher(),
            parts.removals(),
            parts.transientQueues(),
            parts.isConnected());
    var registry = new SimpleMeterRegistry();
    new DeadLetterForwarder(former, new ForwardMeters(registry), new Semaphore(1), id, 0).run();

    assertThat(Search.in(registry).tag("result", "forwarded").counter().count()).isEqualTo(1);
    assertThat(client.figures("dead.fifo").getReady()).isEqualTo(1);
    client.api.close().join();
  }

  /** Returns the real object, except that one method has a fixed result. */
  private static <T> T returning(Class<T> type, T real, String name, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                method.getName().equals(name) ? result : method.invoke(real, arguments)));
  }
}
