package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.TestClient.await;
import static dev.funes.gateway.forward.TestClient.text;
import static dev.funes.proto.v1.ExchangeType.EXCHANGE_TYPE_FANOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.BrokerError;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.Isolation;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.cluster.CatalogChange;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.transientqueue.InboxFormat;
import dev.funes.proto.v1.StoredTap;
import dev.funes.proto.v1.TransferLeaderRequest;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transient queues and the background work on three nodes. */
@Timeout(240)
@Tag("cluster")
class NodeFailureTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withElectionMillis(400, 800);

  @Test
  void aConfirmedMessageIsVisibleOnAnotherNodeAndADirectReplyReturns() throws Exception {
    TestClient publisher = new TestClient(CLUSTER, 1);
    TestClient owner = new TestClient(CLUSTER, 2);
    owner.exclusiveQueue("visible", QueueArguments.NONE);
    for (int i = 1; i <= 10; i++) {
      assertThat(publisher.publish("", "visible", "m" + i)).isTrue();
      assertThat(owner.api.checkQueue("visible").join().ready()).isEqualTo(i);
    }

    var replies = owner.consumeReplies();
    publisher.publish("", replies.queue, "reply");
    assertThat(text(replies.next())).isEqualTo("reply");
    owner.api.close().join();
  }

  @Test
  void anUnusedQueueExpiresWhenAnotherNodeThanTheFirstLeadsIt() {
    TestClient client = new TestClient(CLUSTER, 1);
    client.queue("expiring", ForwardingTest.expiring(4_000));
    client.consume("expiring");
    var queues = client.broker.queueLookup();
    moveLeadership(queues.byName("expiring").getTopic(), 2, client);

    client.api.close().join();

    await(() -> assertThat(queues.byName("expiring")).isNull());
  }

  @Test
  void aFetchThatPrefersTheLeaderIsServedByItOnEveryNode() {
    TestClient first = new TestClient(CLUSTER, 1);
    first.exchange("led", EXCHANGE_TYPE_FANOUT, false);
    first.publish("led", "", "m");
    var range = new FetchRange("exchange.led", 0, 0, FetchRange.NO_END, 0);
    var spec = new FetchSpec(List.of(range), true, 0, true, "", Isolation.READ_COMMITTED, true);

    for (int node = 1; node <= 3; node++) {
      TestClient client = new TestClient(CLUSTER, node);
      await(() -> {
        FirstResult sink = new FirstResult();
        FetchSession session = client.broker.log().openFetch(client.context, spec, sink);
        session.start();
        FetchResult result = sink.result.join();
        session.cancel();
        assertThat(result.content()).isInstanceOf(FetchResult.Records.class);
        assertThat(result.source().follower()).isFalse();
      });
    }
  }

  @Test
  void aNodeWhoseTransientQueueWasSweptFailsItsConsumer() {
    TestClient owner = new TestClient(CLUSTER, 2);
    owner.exclusiveQueue("swept", QueueArguments.NONE);
    var consumer = owner.consume("swept");

    ForwardContext other = new TestClient(CLUSTER, 1).parts();
    other.routes().sync().join();
    other.removals().deleteTransientQueue(other.routes().transientQueue("swept")).join();

    GatewayException failure = consumer.failure.join();
    assertThat(failure.kind()).isEqualTo(GatewayException.Kind.NOT_FOUND);
    assertThat(failure).hasMessageContaining("deleted it while node 2 did not respond");
    owner.exclusiveQueue("swept", QueueArguments.NONE);
    owner.api.close().join();
  }

  @Test
  void aCrashedNodeLosesItsExclusiveQueuesWhileTheOthersKeepTheirs() throws Exception {
    TestClient first = new TestClient(CLUSTER, 1);
    TestClient survivor = new TestClient(CLUSTER, 2);
    TestClient victim = new TestClient(CLUSTER, 3);
    first.exchange("fan", EXCHANGE_TYPE_FANOUT, false);
    survivor.exclusiveQueue("survives", QueueArguments.NONE);
    survivor.bind("fan", "survives", "");
    victim.exclusiveQueue("transient", QueueArguments.NONE);
    victim.exclusiveQueue("stored", ForwardingTest.expiring(3_600_000));
    victim.bind("fan", "transient", "");
    victim.bind("fan", "stored", "");
    var consumer = survivor.consume("survives");
    first.publish("fan", "", "before");
    RoutingTable routes = first.parts().routes();
    routes.sync().join();
    StoredTap transientQueue = routes.transientQueue("transient");
    moveLeadership(InboxFormat.topic(2), 3, first);
    moveLeadership("exchange.fan", 3, first);

    CLUSTER.kill(3);
    try {
      first.publish("fan", "", "after");
      assertThat(List.of(text(consumer.next()), text(consumer.next())))
          .containsExactly("before", "after");
      ClientConfig config = ClientConfig.builder().servers(CLUSTER.address(1)).build();
      try (Producer producer = Producer.open(config)) {
        producer.send(ProducerRecord.of("exchange.fan", null, "native".getBytes(UTF_8))).join();
      }
      assertThat(text(consumer.next())).isEqualTo("native");

      DefinitionSweeper sweeper = first.impatientSweeper();
      await(() -> {
        ForwardingWorkers.attempt("sweep", sweeper);
        assertThat(routes.bindingCount("exchange.fan")).isEqualTo(1);
      });
      assertThat(routes.transientQueues()).map(StoredTap::getName).containsExactly("survives");
      assertThat(first.broker.queueLookup().byName("stored")).isNull();
      assertThat(first.count("gateway.swept.queues", "reason", "abandoned")).isPositive();

      // The entry returns, as if the node had restarted before any other had swept.
      var change =
          CatalogChange.NONE.put(
              ExchangeEntries.key(transientQueue), CatalogChange.ANY, transientQueue.toByteArray());
      BrokerCalls.retryIdempotent(() -> first.broker.catalog().change(change)).join();
    } finally {
      CLUSTER.restart(3);
    }
    await(() -> assertThat(routes.transientQueue("transient")).isNull());
    survivor.api.close().join();
  }

  @Test
  void aScheduledMessageSurvivesTheCrashOfItsLeader() throws Exception {
    TestClient client = new TestClient(CLUSTER, 1);
    client.delayedExchange("later");
    client.queue("due", QueueArguments.NONE);
    moveLeadership("exchange.later", 3, client);
    client.publish("later", "", "next year", TestClient.header("x-delay", "30000000000"));
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.address(1)).build())) {
      await(() -> assertThat(admin.exchanges().describe("/", "later").scheduled()).isOne());
      assertThatThrownBy(() -> admin.deleteTopic("exchange.later"))
          .hasMessageContaining("has scheduled messages");
      client.bind("later", "due", "");
      client.publish("later", "", "soon", TestClient.header("x-delay", "1000"));

      CLUSTER.kill(3);
      try {
        assertThat(text(client.consume("due").next())).isEqualTo("soon");
        await(() -> assertThat(admin.exchanges().describe("/", "later").scheduled()).isOne());
      } finally {
        CLUSTER.restart(3);
        CLUSTER.awaitLeaders();
      }
    }
    client.api.close().join();
  }

  private static void moveLeadership(String topic, int node, TestClient client) {
    var view = client.broker.view();
    var request =
        TransferLeaderRequest.newBuilder()
            .setRaftGroup(view.placement().raftGroupOf(view.topic(topic).partition(0)).value())
            .setNodeId(node)
            .build();
    BrokerCalls.retryIdempotent(
            () -> client.broker.cluster().transferLeader(client.context, request))
        .join();
  }

  private static final class FirstResult implements FetchSink {
    final CompletableFuture<FetchResult> result = new CompletableFuture<>();

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public int send(FetchResult next) {
      result.complete(next);
      return 0;
    }

    @Override
    public void complete() {}

    @Override
    public void fail(BrokerError error) {
      result.complete(
          new FetchResult("", 0, 0, FetchResult.Source.UNKNOWN, new FetchResult.Failed(error)));
    }
  }
}
