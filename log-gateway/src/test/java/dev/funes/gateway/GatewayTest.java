package dev.funes.gateway;

import static dev.funes.gateway.TestClient.arguments;
import static dev.funes.gateway.TestClient.durable;
import static dev.funes.gateway.TestClient.exchange;
import static dev.funes.gateway.TestClient.exclusive;
import static dev.funes.gateway.TestClient.failure;
import static dev.funes.gateway.TestClient.kind;
import static dev.funes.gateway.TestClient.text;
import static dev.funes.gateway.TestClient.toExchange;
import static dev.funes.gateway.TestClient.toQueue;
import static dev.funes.proto.v1.ExchangeType.EXCHANGE_TYPE_DIRECT;
import static dev.funes.proto.v1.ExchangeType.EXCHANGE_TYPE_FANOUT;
import static dev.funes.proto.v1.ExchangeType.EXCHANGE_TYPE_TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.ExchangeApi;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKind;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException.Difference;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.gateway.GatewayException.Setting;
import dev.funes.gateway.TestClient.Sink;
import dev.funes.gateway.session.TestSession;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.AlterQuotaRequest;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.ListExchangesRequest;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class GatewayTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private final List<TestClient> clients = new ArrayList<>();
  private TestClient client;
  private GatewayClient api;

  @BeforeEach
  void connect() {
    client = connect(Principal.ANONYMOUS, "/");
    api = client.api;
  }

  @AfterEach
  void close() {
    clients.forEach(TestClient::close);
  }

  @Test
  void messagesArriveInOrderAndOnlyUnsettledOnesReturnAfterAClose() throws Exception {
    client.queues("work");
    List<String> values = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
    Futures.all(values.stream().map(value -> client.publish("", "work", value)).toList()).join();
    TestClient worker = connect(Principal.ANONYMOUS, "/");
    Sink sink = new Sink();
    ConsumerSubscription subscription = worker.api.subscribe("work", false, sink).join();
    subscription.grant(500);
    List<ReceivedMessage> received = sink.take(500);
    assertThat(received.stream().map(TestClient::text)).isEqualTo(values);
    assertThat(api.checkQueue("work").join()).isEqualTo(new QueueStatus("work", 0, 1));

    subscription.cancel().join();
    assertThat(api.checkQueue("work").join()).isEqualTo(new QueueStatus("work", 0, 0));
    var _ = worker.api.settle(received.subList(0, 498), Disposition.ACK);
    var _ = worker.api.settle(received.subList(498, 499), Disposition.REJECT);
    worker.close();

    ReceivedMessage again = client.get("work");
    assertThat(text(again)).isEqualTo("499");
    assertThat(again.deliveryCount()).isEqualTo(2);
    assertThat(api.get("work").join()).isEmpty();
    api.settle(List.of(again), Disposition.REQUEUE).join();
    assertThat(kind(api.deleteQueue("work", false, true))).isEqualTo(Kind.NOT_EMPTY);
    assertThat(api.purge("work").join()).isEqualTo(1);
  }

  @Test
  void aQueueGetsOneCopyThroughCyclesAndOverlappingBindings() {
    api.declareExchange(exchange("left", EXCHANGE_TYPE_TOPIC)).join();
    api.declareExchange(exchange("right", EXCHANGE_TYPE_FANOUT)).join();
    client.queues("once");
    String transientQueue = api.declareQueue(exclusive("")).join().name();
    Stream.of(
            toExchange("left", "right", "a.#"),
            toExchange("right", "left", ""),
            toExchange("right", "right", ""),
            toQueue("left", "once", "a.*"),
            toQueue("right", "once", ""),
            toQueue("left", transientQueue, "#.b"),
            toQueue("right", transientQueue, ""))
        .forEach(binding -> api.bind(binding).join());

    assertThat(client.publish("left", "a.b", "x").join()).isTrue();
    assertThat(client.publish("left", "c", "y").join()).isFalse();

    assertThat(client.ready("once")).isEqualTo(1);
    assertThat(client.ready(transientQueue)).isEqualTo(1);
    assertThat(client.endOffset("exchange.left")).isEqualTo(2);
    Message message = client.get(transientQueue).takeMessage();
    assertThat(List.of(message.exchange(), message.routingKey())).containsExactly("left", "a.b");
    assertThat(message.headers()).isEmpty();

    assertThat(kind(api.deleteExchange("left", true))).isEqualTo(Kind.IN_USE);
    api.deleteExchange("left", false).join();
    assertThat(client.broker.view().topic("exchange.left")).isNull();
    assertThat(kind(client.publish("left", "a.b", "x"))).isEqualTo(Kind.NOT_FOUND);
    api.declareExchange(exchange("left", EXCHANGE_TYPE_TOPIC)).join();
    assertThat(client.publish("left", "a.b", "x").join()).isFalse();
    assertThat(client.endOffset("exchange.left")).isEqualTo(1);
  }

  @Test
  void anAlternateExchangeGetsWhatNoBindingMatches() {
    var spec =
        new ExchangeSpec(
            "main", EXCHANGE_TYPE_DIRECT, true, false, false, Optional.of("amq.fanout"));
    api.declareExchange(spec).join();
    client.queues("matched", "others");
    api.bind(toQueue("main", "matched", "k")).join();
    assertThat(client.publish("main", "other", "lost").join()).isFalse();
    api.bind(toQueue("amq.fanout", "others", "")).join();

    client.publish("main", "k", "1").join();
    client.publish("main", "other", "2").join();
    api.publish(new Message("main", "other", null, null, List.of()), List.of("k")).join();

    assertThat(client.ready("matched")).isEqualTo(2);
    assertThat(client.ready("others")).isEqualTo(1);
  }

  @Test
  void messagesKeepTheirOrderBehindOneThatWaitsForABuiltInExchange() {
    TestClient other = connect(Principal.ANONYMOUS, "order");
    other.queues("q");
    other.api.declareExchange(exchange("in", EXCHANGE_TYPE_FANOUT)).join();
    other.api.bind(toQueue("in", "q", "")).join();

    var first = other.publish("amq.direct", "", "creates the topic");
    var second = other.publish("in", "", "1");
    var third = other.publish("", "q", "2");
    other.api.capacity().join();

    assertThat(other.broker.view().topic(ResourceNames.exchangeTopic("order", "amq.direct")))
        .isNotNull();
    assertThat(Stream.of(first, second, third).map(CompletableFuture::join))
        .containsExactly(false, true, true);
    assertThat(List.of(text(other.get("q")), text(other.get("q")))).containsExactly("1", "2");
    assertThat(kind(api.checkQueue("q"))).isEqualTo(Kind.NOT_FOUND);
  }

  @Test
  void aRepeatedDeclarationMustMeanTheSame() {
    QueueSpec spec = new QueueSpec("same: é", true, false, false, arguments(60_000, "dlx"));
    api.declareQueue(spec).join();
    assertThat(api.declareQueue(spec).join().name()).isEqualTo("same: é");
    assertThat(failure(api.declareQueue(durable("same: é"))).difference())
        .contains(new Difference(Setting.MESSAGE_TTL, Optional.empty(), Optional.of("60000")));
    assertThat(kind(api.declareQueue(exclusive("same: é")))).isEqualTo(Kind.LOCKED);

    api.declareExchange(exchange("amq.topic", EXCHANGE_TYPE_TOPIC)).join();
    assertThat(
            failure(api.declareExchange(exchange("amq.topic", EXCHANGE_TYPE_DIRECT))).difference())
        .contains(new Difference(Setting.TYPE, Optional.of("direct"), Optional.of("topic")));
  }

  @Test
  void anExistingTopicOrNativeQueueIsAttached() {
    var create =
        CreateQueueRequest.newBuilder().setName("native").setTopic("events").setPartitionCount(2);
    client.broker.queues().create(client.context, create.build()).join();
    assertThat(api.declareQueue(durable("native")).join().ready()).isZero();
    client.publish("", "native", "x").join();

    assertThat(api.declareQueue(durable("events")).join().ready()).isEqualTo(1);
    assertThat(
            kind(api.declareQueue(new QueueSpec("native", true, false, false, arguments(5, null)))))
        .isEqualTo(Kind.INEQUIVALENT);
    assertThat(api.deleteQueue("events", false, false).join()).isEqualTo(1);
    assertThat(text(client.get("native"))).isEqualTo("x");
  }

  @Test
  void exclusiveQueuesAreLockedAndEndWithTheirClient() {
    TestClient owner = connect(Principal.ANONYMOUS, "/");
    owner
        .api
        .declareExchange(
            new ExchangeSpec("brief", EXCHANGE_TYPE_FANOUT, false, true, false, Optional.empty()))
        .join();
    List<QueueSpec> specs =
        List.of(
            exclusive("transient"),
            new QueueSpec("stored", false, true, false, arguments(60_000, null)));
    for (QueueSpec spec : specs) {
      owner.api.declareQueue(spec).join();
      owner.api.bind(toQueue("brief", spec.name(), "")).join();
      assertThat(client.publish("", spec.name(), "x").join()).isTrue();
      assertThat(owner.api.declareQueue(spec).join().ready()).isEqualTo(1);
      Stream.of(
              api.declareQueue(spec),
              api.declareQueue(durable(spec.name())),
              api.get(spec.name()),
              api.bind(toQueue("brief", spec.name(), "k")),
              api.deleteQueue(spec.name(), false, false))
          .forEach(operation -> assertThat(kind(operation)).isEqualTo(Kind.LOCKED));
    }

    owner.close();

    specs.forEach(spec -> assertThat(kind(api.checkQueue(spec.name()))).isEqualTo(Kind.NOT_FOUND));
    assertThat(kind(api.checkExchange("brief"))).isEqualTo(Kind.NOT_FOUND);
  }

  @Test
  void anAutoDeleteQueueEndsWithItsLastConsumerAndADeletionEndsConsumers() {
    api.declareQueue(new QueueSpec("auto", false, false, true, QueueArguments.NONE)).join();
    ConsumerSubscription first = api.subscribe("auto", false, new Sink()).join();
    ConsumerSubscription second = api.subscribe("auto", false, new Sink()).join();
    assertThat(kind(api.subscribe("auto", true, new Sink()))).isEqualTo(Kind.IN_USE);
    first.cancel().join();
    assertThat(kind(api.deleteQueue("auto", true, false))).isEqualTo(Kind.IN_USE);
    second.cancel().join();
    assertThat(kind(api.checkQueue("auto"))).isEqualTo(Kind.NOT_FOUND);

    client.queues("auto");
    Sink sink = new Sink();
    api.subscribe("auto", false, sink).join();
    api.deleteQueue("auto", false, false).join();
    assertThat(sink.failure.join().kind()).isEqualTo(Kind.NOT_FOUND);
    assertThat(client.publish("", "auto", "x").join()).isFalse();
  }

  @Test
  void aCancelledSingleActiveConsumerKeepsItsTurnWhileItHoldsMessages() throws Exception {
    var settings = QueueSettings.newBuilder().setSingleActiveConsumer(true);
    var create = CreateQueueRequest.newBuilder().setName("single").setSettings(settings);
    client.broker.queues().create(client.context, create.build()).join();
    Stream.of("a", "b").forEach(value -> client.publish("", "single", value).join());
    Sink active = new Sink();
    ConsumerSubscription first = api.subscribe("single", false, active).join();
    first.grant(1);
    List<ReceivedMessage> held = active.take(1);
    Sink next = new Sink();
    api.subscribe("single", false, next).join().grant(2);

    first.cancel().join();
    api.settle(held, Disposition.REQUEUE).join();

    assertThat(next.take(2).stream().map(TestClient::text)).containsExactly("a", "b");
  }

  @Test
  void aDeclarationRenewsAQueueThatExpires() {
    OptionalLong none = OptionalLong.empty();
    var arguments =
        new QueueArguments(
            none,
            none,
            OptionalLong.of(3_600_000),
            none,
            none,
            Optional.empty(),
            Optional.empty(),
            false);
    QueueSpec spec = new QueueSpec("expiring", true, false, false, arguments);
    api.declareQueue(spec).join();
    await().until(() -> unusedMillis("expiring") > 100);

    long start = System.currentTimeMillis();
    api.declareQueue(spec).join();

    assertThat(unusedMillis("expiring")).isLessThanOrEqualTo(System.currentTimeMillis() - start);
  }

  @Test
  void aDirectReplyReachesItsSubscriber() throws Exception {
    Sink sink = new Sink();
    ConsumerSubscription replies = api.subscribeToReplies(sink).join();
    replies.grant(1);

    assertThat(connect(user("nobody"), "/").publish("", replies.queue(), "pong").join()).isTrue();

    assertThat(text(sink.take(1).getFirst())).isEqualTo("pong");
  }

  @Test
  void badInputIsRejectedAndWritesNothing() {
    client.queues("limits");
    api.declareExchange(
            new ExchangeSpec("inner", EXCHANGE_TYPE_FANOUT, true, false, true, Optional.empty()))
        .join();
    String large = "x".repeat(client.broker.limits().recordBytesMax());
    var badMode =
        new BindingSpec("amq.match", "limits", false, "", Map.of("x-match", "some"), Set.of());
    var manyArguments =
        new BindingSpec("amq.match", "limits", false, "", Map.of("a", "x".repeat(5_000)), Set.of());

    assertThat(kind(client.publish("", "limits", large))).isEqualTo(Kind.LIMIT);
    assertThat(kind(client.publish("", "k".repeat(256), ""))).isEqualTo(Kind.LIMIT);
    assertThat(kind(api.bind(manyArguments))).isEqualTo(Kind.LIMIT);
    assertThat(kind(api.bind(badMode))).isEqualTo(Kind.INVALID);
    assertThat(kind(api.declareQueue(durable("a\nb")))).isEqualTo(Kind.INVALID);
    assertThat(kind(api.declareQueue(new QueueSpec("t", true, false, false, arguments(-1, null)))))
        .isEqualTo(Kind.INVALID);
    assertThat(kind(api.bind(toQueue("missing", "limits", "")))).isEqualTo(Kind.NOT_FOUND);
    Stream.of(
            client.publish("inner", "", ""),
            api.declareQueue(durable("amq.mine")),
            api.declareExchange(exchange("amq.mine", EXCHANGE_TYPE_DIRECT)),
            api.deleteExchange("amq.direct", false),
            api.bind(toQueue("", "limits", "")))
        .forEach(operation -> assertThat(kind(operation)).isEqualTo(Kind.ACCESS_DENIED));
    assertThat(client.endOffset("limits")).isZero();
    assertThat(client.endOffset("exchange.inner")).isZero();
  }

  @Test
  void bindingsAndCopiesAreLimited() {
    api.declareExchange(exchange("wide", EXCHANGE_TYPE_FANOUT)).join();
    client.queues("late");
    List<CatalogChange.Step> steps = new ArrayList<>();
    long topicId = client.broker.view().topic("late").topicId();
    byte[] queue = client.broker.catalog().current().get(CatalogKind.QUEUE, "late").value();
    for (int i = 0; i < GatewayLimits.EXCHANGE_BINDINGS_MAX; i++) {
      var to =
          Binding.newBuilder()
              .setDestinationType(Binding.DestinationType.QUEUE)
              .setResource("wide." + i);
      var binding =
          StoredBinding.newBuilder().setSourceTopic("exchange.wide").setBinding(to).build();
      steps.add(
          new CatalogChange.Put(
              ExchangeEntries.key(binding),
              CatalogChange.ANY,
              binding.toByteArray(),
              0,
              List.of(CatalogKind.EXCHANGE.key("exchange.wide"))));
      if (i <= GatewayLimits.COPIES_MAX) {
        steps.add(
            new CatalogChange.Put(
                CatalogKind.QUEUE.key("wide." + i),
                CatalogChange.ANY,
                queue,
                topicId,
                List.of(CatalogKind.EXCHANGE.key("exchange.wide"))));
      }
      if ((i + 1) % 500 == 0) {
        CatalogChange change = new CatalogChange(steps);
        BrokerCalls.retryIdempotent(() -> client.broker.catalog().change(change)).join();
        steps.clear();
      }
    }

    assertThat(failure(api.bind(toQueue("wide", "late", ""))))
        .hasMessage("the number of bindings of an exchange must not exceed 10000");
    assertThat(failure(client.publish("wide", "", "")))
        .hasMessage("the stored queues of a message must not exceed 1000");

    api.deleteExchange("wide", false).join();
    assertThat(ExchangeEntries.bindingsFrom(client.broker.catalog().current(), "exchange.wide"))
        .isEmpty();
  }

  @Test
  void aPrincipalReachesOnlyWhatItsRulesAllow() {
    client.queues("secret");
    api.declareExchange(exchange("secret", EXCHANGE_TYPE_FANOUT)).join();
    client.publish("secret", "", "hidden").join();
    allow("ann", "ann.", "exchange.ann.", "queue.");
    TestClient ann = connect(user("ann"), "/");
    ann.queues("ann.q");
    ann.api.declareExchange(exchange("ann.e", EXCHANGE_TYPE_FANOUT)).join();
    ann.api.bind(toQueue("ann.e", "ann.q", "")).join();
    api.bind(toQueue("ann.e", "secret", "")).join();
    assertThat(ann.publish("ann.e", "", "x").join()).isTrue();

    Stream.of(
            ann.publish("", "secret", ""),
            ann.publish("", "absent", ""),
            ann.publish("", "funes.reply.secret:id", ""),
            ann.publish("", "funes.reply.absent:id", ""),
            ann.publish("secret", "", ""),
            ann.publish("absent", "", ""),
            ann.api.publish(new Message("", "ann.q", null, null, List.of()), List.of("secret")),
            ann.api.get("secret"),
            ann.api.checkQueue("absent"),
            ann.api.checkExchange("secret"),
            ann.api.deleteExchange("secret", false),
            ann.api.declareQueue(exclusive("absent")),
            ann.api.bind(toQueue("secret", "ann.q", "")),
            ann.api.bind(toQueue("ann.e", "secret", "k")),
            ann.api.unbind(toQueue("ann.e", "secret", "")),
            ann.api.bind(toExchange("ann.e", "secret", "")),
            ann.api.declareExchange(exchange("secret", EXCHANGE_TYPE_TOPIC)),
            ann.api.declareExchange(
                new ExchangeSpec(
                    "ann.f", EXCHANGE_TYPE_FANOUT, true, false, false, Optional.of("secret"))),
            ann.api.declareQueue(
                new QueueSpec("ann.d", true, false, false, arguments(1, "secret"))),
            ann.api.declareQueue(new QueueSpec("ann.d", true, false, false, arguments(1, ""))))
        .forEach(operation -> assertThat(kind(operation)).isEqualTo(Kind.ACCESS_DENIED));
    assertThat(ann.api.declareQueue(durable("exchange.secret")).join().ready()).isZero();

    ExchangeApi exchanges = ann.broker.exchanges();
    assertThat(
            exchanges
                .list(ann.context, ListExchangesRequest.getDefaultInstance())
                .join()
                .getExchangesList())
        .extracting(each -> each.getExchange().getName() + " " + each.getBindingCount())
        .containsExactly("ann.e 1");
    var describe = DescribeExchangeRequest.newBuilder().setName("ann.e");
    assertThat(exchanges.describe(ann.context, describe.build()).join().getBindingsList())
        .extracting(Binding::getDestination)
        .containsExactly("ann.q");
    assertThat(kind(exchanges.describe(ann.context, describe.setName("secret").build())))
        .isEqualTo(Kind.ACCESS_DENIED);
    assertThat(kind(exchanges.describe(ann.context, describe.setName("ann.x").build())))
        .isEqualTo(Kind.NOT_FOUND);
  }

  @Test
  void publishingCountsAgainstTheQuotaAndInTheTrafficOfTheClientsListener() {
    allow("slow", "slow");
    var quota = AlterQuotaRequest.newBuilder().setPrincipal("slow");
    client
        .broker
        .security()
        .alterQuota(client.context, quota.setProduceBytesPerSecond(1_024).build())
        .join();
    TestClient slow = connect(user("slow"), "/");
    slow.queues("slow");

    slow.publish("", "slow", "x".repeat(500_000)).join();

    CompletableFuture<Void> capacity = slow.api.capacity();
    assertThat(capacity).isNotDone();
    assertThat(api.capacity()).isDone();
    client
        .broker
        .security()
        .alterQuota(client.context, quota.setProduceBytesPerSecond(0).build())
        .join();
    capacity.join();
    assertThat(new String(client.broker.metrics().scrape(client.context).join(), UTF_8))
        .containsPattern("produced_records_total\\{listener=\"test\",topic=\"slow\"} 1")
        .contains("funes_gateway_messages_total{result=\"routed\"}");
  }

  @Test
  void topicSessionsObeyAccessRulesAndOwnersAndLimits() {
    allow("owner", "exchange.amq.topic");
    try (var owner = session("owner", "owned", null).subscribe("owned", 1);
        var stranger = session("stranger", "", null)) {
      Map<Kind, List<Runnable>> rejected =
          Map.of(
              Kind.ACCESS_DENIED,
              List.of(
                  () -> session("stranger", "owned", null),
                  () -> session("stranger", "other", "a will"),
                  () -> stranger.subscribe("#", 0),
                  () -> stranger.publish("owned", "denied")),
              Kind.LIMIT,
              List.of(
                  () -> owner.subscribe("+.".repeat(SessionSpec.WILDCARDS_MAX + 1), 0),
                  () -> session("owner", "other", "x".repeat(SessionSpec.WILL_BYTES_MAX))));
      rejected.forEach((kind, operations) ->
          assertThat(operations)
              .extracting(each -> kind(CompletableFuture.runAsync(each, Runnable::run)))
              .containsOnly(kind));

      owner.publish("owned", "still connected");
      assertThat(owner.until("still connected")).hasSize(1);
    }
  }

  private static TestSession session(String user, String name, String willValue) {
    Optional<SessionSpec.Will> will =
        Optional.ofNullable(willValue)
            .map(value -> TestSession.message("will", value, 1, false))
            .map(message -> new SessionSpec.Will(message, Duration.ZERO, Optional.empty()));
    var spec = new SessionSpec(name, SessionSpec.Dialect.MQTT, true, Duration.ZERO, 1, will);
    return new TestSession(CLUSTER, 1, user(user), spec);
  }

  private long unusedMillis(String queue) {
    var request = DescribeQueueRequest.newBuilder().setName(queue).build();
    return client
        .broker
        .queues()
        .describe(client.context, request)
        .join()
        .getSummary()
        .getUnusedMillis();
  }

  private void allow(String user, String... prefixes) {
    var request = AddAclsRequest.newBuilder();
    for (String prefix : prefixes) {
      for (var type :
          List.of(
              AclResourceType.ACL_RESOURCE_TYPE_TOPIC, AclResourceType.ACL_RESOURCE_TYPE_GROUP)) {
        request
            .addRulesBuilder()
            .setPrincipal(user)
            .setHost("*")
            .setResourceType(type)
            .setResourceName(prefix)
            .setPattern(AclPattern.ACL_PATTERN_PREFIX)
            .setOperation(AclOperation.ACL_OPERATION_ALL)
            .setEffect(AclEffect.ACL_EFFECT_ALLOW);
      }
    }
    BrokerCalls.retryIdempotent(
            () -> client.broker.security().addAcls(client.context, request.build()))
        .join();
  }

  private static Principal user(String name) {
    return new Principal(name, Principal.Kind.CERTIFICATE, Principal.NEVER, 0);
  }

  private TestClient connect(Principal principal, String virtualHost) {
    clients.add(new TestClient(CLUSTER, 1, principal, virtualHost));
    return clients.getLast();
  }
}
