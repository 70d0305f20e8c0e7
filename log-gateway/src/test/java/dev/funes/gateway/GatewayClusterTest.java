package dev.funes.gateway;

import static dev.funes.gateway.TestClient.durable;
import static dev.funes.gateway.TestClient.exchange;
import static dev.funes.gateway.TestClient.exclusive;
import static dev.funes.gateway.TestClient.toQueue;
import static dev.funes.proto.v1.ExchangeType.EXCHANGE_TYPE_FANOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.session.TestSession;
import dev.funes.proto.v1.TransferLeaderRequest;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class GatewayClusterTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withElectionMillis(300, 600);

  @Test
  void nodesThatDeclareTheSameNamesAtOnceAgree() {
    try (TestClient a = new TestClient(CLUSTER, 1);
        TestClient b = new TestClient(CLUSTER, 2);
        TestClient c = new TestClient(CLUSTER, 3)) {
      List<TestClient> all = List.of(a, b, c);
      var brief =
          new ExchangeSpec("raced", EXCHANGE_TYPE_FANOUT, false, true, false, Optional.empty());
      onEach(all, api -> api.declareExchange(brief));
      onEach(all, api -> api.declareQueue(durable("raced")));
      onEach(all, api -> api.bind(toQueue("raced", "raced", api.toString())));
      assertThat(c.publish("raced", "", "x").join()).isTrue();
      assertThat(a.ready("raced")).isEqualTo(1);
      onEach(all, api -> api.unbind(toQueue("raced", "raced", api.toString())));
      assertThat(
              BrokerCalls.retryIdempotent(b.broker.catalog()::sync)
                  .join()
                  .get(CatalogKind.EXCHANGE, "exchange.raced"))
          .isNull();

      var claims =
          List.of(
              a.api.declareQueue(exclusive("claimed")),
              b.api.declareQueue(exclusive("claimed")),
              c.api.declareQueue(durable("claimed")));
      assertThat(
              claims.stream()
                  .map(claim ->
                      claim
                          .handle((_, failure) ->
                              failure == null ? "ok" : GatewayException.from(failure).kind().name())
                          .join()))
          .containsExactlyInAnyOrder("ok", "LOCKED", "LOCKED");
    }
  }

  @Test
  void aSubscriberOnAnotherNodeCountsForAMandatoryMessage() {
    try (TestClient publisher = new TestClient(CLUSTER, 1);
        var session = new TestSession(CLUSTER, 2, Principal.ANONYMOUS, SessionSpec.unnamed(1))) {
      session.subscribe("wanted.*", 0);
      Predicate<String> routes =
          key ->
              publisher
                  .api
                  .publishMandatory(TestSession.message(key, "", 0, false), List.of())
                  .join();

      // The other node does not count while it is unreachable after a restart.
      await().atMost(Duration.ofSeconds(60)).until(() -> routes.test("wanted.a"));
      assertThat(routes).rejects("unwanted.a");
    }
  }

  @Test
  void everyMessageIsStoredOnceAndInOrderWhenTheLeaderIsKilled() throws Exception {
    try (TestClient setup = new TestClient(CLUSTER, 1)) {
      setup.queues("failover");
      setup.api.declareExchange(exchange("failover", EXCHANGE_TYPE_FANOUT)).join();
      setup.api.bind(toQueue("failover", "failover", "")).join();
    }
    int leader = leaderOf("failover");
    List<String> values = IntStream.range(0, 2_000).mapToObj(Integer::toString).toList();
    try (TestClient client = new TestClient(CLUSTER, leader % 3 + 1)) {
      List<CompletableFuture<Boolean>> results = new ArrayList<>();
      for (String value : values) {
        results.add(client.publish("failover", "", value));
        if (results.size() == 1_000) {
          CLUSTER.kill(leader);
        } else if (results.size() % 300 == 0) {
          results.getLast().join();
        }
      }
      assertThat(results).allMatch(CompletableFuture::join);
      assertThat(client.endOffset("failover")).isEqualTo(values.size());
      assertThat(client.endOffset("exchange.failover")).isEqualTo(values.size());

      TestClient.Sink sink = new TestClient.Sink();
      client.api.subscribe("failover", false, sink).join().grant(values.size());
      assertThat(sink.take(values.size()).stream().map(TestClient::text)).isEqualTo(values);
    } finally {
      CLUSTER.restart(leader);
    }
  }

  @Test
  void duplicatesAreDroppedThroughEveryNodeWhileLeadersChange() throws Exception {
    try (TestClient setup = new TestClient(CLUSTER, 1)) {
      setup.queues("once");
      setup.api.declareExchange(exchange("once", EXCHANGE_TYPE_FANOUT)).join();
      setup.api.bind(toQueue("once", "once", "")).join();
    }
    int leader = leaderOf("once");
    int count = 600;
    List<CompletableFuture<PublishResult>> first = new ArrayList<>();
    List<CompletableFuture<PublishResult>> second = new ArrayList<>();
    try (TestClient a = new TestClient(CLUSTER, leader % 3 + 1);
        TestClient b = new TestClient(CLUSTER, (leader + 1) % 3 + 1)) {
      BrokerCalls.retryIdempotent(a.broker.catalog()::sync).join();
      BrokerCalls.retryIdempotent(b.broker.catalog()::sync).join();
      for (int i = 0; i < count; i++) {
        first.add(publishOnce(a, i, "a" + i));
        second.add(publishOnce(b, i, "b" + i));
        if (i == count / 2) {
          CLUSTER.kill(leader);
        } else if (i % 70 == 0) {
          first.getLast().join();
        }
      }
      for (int i = 0; i < count; i++) {
        PublishResult.Position ofA = first.get(i).join().position().orElseThrow();
        PublishResult.Position ofB = second.get(i).join().position().orElseThrow();
        assertThat(List.of(ofA.offset(), ofB.offset())).containsOnly((long) i);
        assertThat(ofA.messageId()).isEqualTo(ofB.messageId()).endsWith("" + i);
      }
    } finally {
      CLUSTER.restart(leader);
    }

    try (TestClient restarted = new TestClient(CLUSTER, leader)) {
      var transfer =
          TransferLeaderRequest.newBuilder()
              .setRaftGroup(groupOf("once").value())
              .setNodeId(leader)
              .build();
      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .until(() ->
              restarted.broker.cluster().transferLeader(restarted.context, transfer).join()
                  != null);
      assertThat(publishOnce(restarted, 7, "late").join().position())
          .contains(
              new PublishResult.Position(
                  0, 7, first.get(7).join().position().orElseThrow().messageId(), true));
      assertThat(restarted.endOffset("once")).isEqualTo(count);
      assertThat(restarted.endOffset("exchange.once")).isEqualTo(count);
      TestClient.Sink sink = new TestClient.Sink();
      restarted.api.subscribe("once", false, sink).join().grant(count);
      assertThat(
              sink.take(count).stream().map(received -> Integer.valueOf(TestClient.text(received))))
          .isEqualTo(IntStream.range(0, count).boxed().toList());
    }
  }

  @Test
  void messagesWithAndWithoutIdsKeepTheirOrderAndGetTheirOffsets() {
    try (TestClient setup = new TestClient(CLUSTER, 1)) {
      setup.queues("mixed");
    }
    try (TestClient client = new TestClient(CLUSTER, leaderOf("mixed") % 3 + 1)) {
      List<CompletableFuture<PublishResult>> results = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        List<Header> headers =
            i % 3 == 0 ? List.of() : List.of(header(MessageHeaders.DEDUP_ID, "id" + i / 3));
        byte[] value = new byte[i == 100 ? 1_000_000 : 10];
        results.add(
            client.api.publishAndLocate(new Message("", "mixed", null, value, headers), List.of()));
      }
      for (int i = 0; i < results.size(); i++) {
        assertThat(results.get(i).join().position())
            .contains(
                new PublishResult.Position(0, i / 3 * 2L + Math.min(1, i % 3), "", i % 3 == 2));
      }
      assertThat(client.endOffset("mixed")).isEqualTo(200);
      assertThat(
              client
                  .api
                  .publishAndLocate(new Message("", "missing", null, null, List.of()), List.of())
                  .join())
          .isEqualTo(new PublishResult(false, Optional.empty()));
    }
  }

  @Test
  void anAutoDeleteQueueKeepsAConsumerThatTheNewLeaderDoesNotKnowYet() {
    try (TestClient client = new TestClient(CLUSTER, 1)) {
      client
          .api
          .declareQueue(new QueueSpec("moved", false, false, true, QueueArguments.NONE))
          .join();
      // Without credit, a consumer makes no call until its next renewal.
      ConsumerSubscription leaves =
          client.api.subscribe("moved", false, new TestClient.Sink()).join();
      client.api.subscribe("moved", false, new TestClient.Sink()).join();
      var transfer =
          TransferLeaderRequest.newBuilder()
              .setRaftGroup(groupOf("moved").value())
              .setNodeId(leaderOf("moved") % 3 + 1)
              .build();
      BrokerCalls.retryIdempotent(
              () -> client.broker.cluster().transferLeader(client.context, transfer))
          .join();

      leaves.cancel().join();

      assertThat(client.broker.queueLookup().byName("moved")).isNotNull();
      client.api.deleteQueue("moved", false, false).join();
    }
  }

  private static CompletableFuture<PublishResult> publishOnce(
      TestClient client, int number, String messageId) {
    List<Header> headers =
        List.of(
            header(MessageHeaders.DEDUP_ID, "test:" + number),
            header(MessageHeaders.MESSAGE_ID, messageId));
    byte[] value = Integer.toString(number).getBytes(UTF_8);
    return client.api.publishAndLocate(new Message("once", "", null, value, headers), List.of());
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }

  private static RaftGroupId groupOf(String topic) {
    var replica = CLUSTER.node(1).replica();
    return replica.placement().raftGroupOf(replica.view().topic(topic).partition(0));
  }

  private static int leaderOf(String topic) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> CLUSTER.node(1).replica().leader(groupOf(topic)), Objects::nonNull)
        .value();
  }

  private static void onEach(
      List<TestClient> clients, Function<GatewayClient, CompletableFuture<?>> operation) {
    Futures.all(clients.stream().map(client -> operation.apply(client.api)).toList()).join();
  }
}
