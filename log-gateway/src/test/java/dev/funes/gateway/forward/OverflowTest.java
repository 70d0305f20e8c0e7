package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.TestClient.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.DeathHistory;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.OverflowPolicy;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.ProposedChange;
import dev.funes.client.QueueSettings;
import dev.funes.cluster.CatalogKind;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.QueueSpec;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.server.testing.FunesCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues that reject messages at their length limits. */
@Tag("slow")
@Timeout(120)
class OverflowTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(2);

  private final TestClient client = new TestClient(CLUSTER, 1);
  private final TestClient other = new TestClient(CLUSTER, 2);
  private final ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
  private final Admin admin = Admin.open(config);

  @AfterEach
  void close() {
    admin.close();
    client.api.close().join();
    other.api.close().join();
  }

  @Test
  void aPipelineFillsAQueueExactlyFromEveryNodeAndALeaseMakesRoom() {
    admin.queues().create("five", rejecting(5));

    assertThat(publish(client, "", "five", "a b c d e f g h i j")).isEqualTo("a b c d e");
    assertThat(publish(other, "", "five", "k")).isEmpty();
    assertThat(lease("five", 2)).isEqualTo("a b");
    assertThat(publish(other, "", "five", "l m n")).isEqualTo("l m");
    assertThat(lease("five", 5)).isEqualTo("c d e l m");
    client.awaitDropped("five", "queue-full", 7);
  }

  @Test
  void aSmallMessageFitsWhereALargeOneDoesNot() {
    admin.queues().create("bytes", rejecting(QueueSettings.UNLIMITED).withLengthBytesMax(6));

    assertThat(publish(client, "", "bytes", "1234567 aaaa bbb cc d")).isEqualTo("aaaa cc");
    assertThat(lease("bytes", 1)).isEqualTo("aaaa");
    assertThat(publish(other, "", "bytes", "eeeee ffff")).isEqualTo("ffff");
  }

  @Test
  void nothingIsRejectedThatAConsumerHasCreditFor() throws Exception {
    admin.queues().create("flowing", rejecting(5));
    var consumer = other.consume("flowing");
    client.publish("", "flowing", "first");
    consumer.next();
    String values = "x ".repeat(60).strip();

    assertThat(publish(client, "", "flowing", values)).isEqualTo(values);
    await(() -> assertThat(consumer.received).hasSize(60));
  }

  @Test
  void concurrentPublishersExceedTheLimitOnlyOncePerNode() {
    client.fanout("race", "race.a", "race.b");
    admin.queues().alter("race.a", rejecting(10));
    admin.queues().alter("race.b", rejecting(20));
    TestClient third = new TestClient(CLUSTER, 1);
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      for (TestClient each : List.of(client, other, third)) {
        results.add(send(each, "race", "", "x"));
      }
    }
    Futures.all(results).join();
    third.api.close().join();

    assertThat(client.figures("race.a").getReady()).isBetween(10L, 20L);
    assertThat(client.figures("race.b").getReady()).isBetween(20L, 40L);
    client.awaitDropped("race.a", "queue-full", 150 - client.figures("race.a").getReady());
  }

  @Test
  void theOtherQueuesGetTheirCopiesAndStoredRecordsWaitInOrder() {
    client.fanout("fan", "fan.full", "fan.free");
    admin.queues().alter("fan.full", rejecting(1));

    assertThat(publish(client, "fan", "", "a b")).isEqualTo("a");
    try (Producer producer = Producer.open(config)) {
      producer.send(ProducerRecord.of("fan.full", null, "c".getBytes(UTF_8))).join();
      for (String word : List.of("d", "e", "f", "g")) {
        producer.send(ProducerRecord.of("exchange.fan", null, word.getBytes(UTF_8))).join();
      }
    }

    assertThat(lease("fan.free", 6)).isEqualTo("a b d e f g");
    await(() ->
        assertThat(admin.exchanges().describe("/", "fan").routingProblem())
            .contains("queue fan.full is at its length limit"));
    assertThat(lease("fan.full", 6)).isEqualTo("a c d e f g");
    await(() -> assertThat(admin.exchanges().describe("/", "fan").routingProblem()).isEmpty());
    client.awaitDropped("fan.full", "queue-full", 1);
    assertThat(client.figures("fan.free").getReady()).as("duplicates").isZero();
  }

  @Test
  void theNodeChecksNameAFullQueue() {
    admin.queues().create("named", rejecting(2));

    assertThat(publish(client, "", "named", "a b c")).isEqualTo("a b");

    await(() ->
        assertThat(admin.diagnostics().checkNodes())
            .flatMap(node -> node.checks())
            .anyMatch(check ->
                check.code().equals("full-queues") && check.text().contains("Queue named ")));
  }

  /** More records wait than the router holds at a time, so most have never been routed. */
  @ParameterizedTest
  @ValueSource(strings = {"direct", "chained", "auto-delete"})
  void anUnbindKeepsTheRecordsThatWaitForTheQueue(String way) {
    String exchange = "retired-" + way;
    String source = way.equals("chained") ? exchange + "-next" : exchange;
    client.exchange(source, ExchangeType.EXCHANGE_TYPE_FANOUT, way.equals("auto-delete"));
    if (!source.equals(exchange)) {
      client.fanout(exchange);
      client.api.bind(new BindingSpec(exchange, source, true, "", Map.of(), Set.of())).join();
    }
    admin.queues().create(exchange, rejecting(5));
    client.bind(source, exchange, "");
    produce("exchange." + exchange, 2_500);
    await(() -> assertThat(admin.exchanges().describe("/", exchange).routingProblem()).isPresent());

    unbind(source, exchange);

    client.awaitReady("funes.rejected." + exchange, 2_495);
    assertThat(client.figures(exchange).getReady()).isEqualTo(5);
    await(() ->
        assertThat(client.broker.catalog().current().count(CatalogKind.FORMER_BINDING)).isZero());
  }

  @Test
  void aQueueGetsTheRecordsFromBeforeItsUnbindAndNoLaterOnes() {
    client.fanout("shared", "shared.full", "shared.left");
    admin.queues().alter("shared.full", rejecting(1));
    produce("exchange.shared", 2_500);

    client.awaitAdvice("shared.left", "Make room in a full queue");

    unbind("shared", "shared.left");
    produce("exchange.shared", 10);
    admin.queues().alter("shared.full", rejecting(10_000));

    client.awaitReady("shared.full", 2_510);
    assertThat(client.figures("shared.left").getReady()).isEqualTo(2_500);
  }

  @Test
  void aLaterQueueOfTheSameNameGetsNoRecordsOfADeletedOne() {
    client.fanout("handed", "handed.full", "handed.old");
    admin.queues().alter("handed.full", rejecting(1));
    produce("exchange.handed", 2_500);
    client.awaitAdvice("handed.old", "Make room in a full queue");

    admin.queues().delete("handed.old");
    admin.queues().create("handed.old", QueueSettings.DEFAULTS);
    admin.queues().alter("handed.full", rejecting(10_000));

    client.awaitReady("handed.full", 2_500);
    // The deleted queue has got at most one record more than the router holds at a time.
    await(() ->
        assertThat(client.figures("funes.rejected.handed").getReady()).isBetween(1_499L, 2_499L));
    assertThat(client.figures("handed.old").getReady()).isZero();
  }

  private void unbind(String exchange, String queue) {
    other.api.unbind(new BindingSpec(exchange, queue, false, "", Map.of(), Set.of())).join();
  }

  private void produce(String topic, int count) {
    try (Producer producer = Producer.open(config)) {
      IntStream.range(0, count)
          .mapToObj(_ -> producer.send(ProducerRecord.of(topic, null, new byte[1])))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @Test
  void rejectedMessagesSpillThroughDeadLetterTargetsButDoNotCircle() throws Exception {
    client.fanout("spill", "third");
    admin.queues().create("second", spilling(DeadLetterPolicy.toExchange("spill", null)));
    admin.queues().create("first", spilling(DeadLetterPolicy.toQueue("second")));
    admin.queues().alter("third", spilling(DeadLetterPolicy.toQueue("first")));

    assertThat(publish(client, "", "first", "a b c d")).isEqualTo("a");

    assertThat(List.of("first", "second", "third"))
        .allMatch(queue -> client.figures(queue).getReady() == 1);
    assertThat(lease("second", 1)).isEqualTo("b");
    Message last = client.consume("third").next();
    assertThat(TestClient.text(last)).isEqualTo("c");
    assertThat(DeathHistory.of(last.headers()).deaths())
        .map(death -> death.queue() + " " + death.reason())
        .containsExactly("second maxlen", "first maxlen");
    client.awaitDropped("first", "queue-full", 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue", "exchange"})
  void aDeadLetterWaitsUntilItsTargetHasRoom(String way) {
    String target = way + "-target";
    client.fanout(target, target);
    admin.queues().alter(target, rejecting(1));
    var policy =
        way.equals("queue")
            ? DeadLetterPolicy.toQueue(target)
            : DeadLetterPolicy.toExchange(target, null);
    admin.queues().create(way, QueueSettings.DEFAULTS.withLengthMax(0).withDeadLetters(policy));

    assertThat(publish(client, "", way, "a b")).isEqualTo("a b");
    client.awaitAdvice(way, "at its length limit");

    assertThat(lease(target, 2)).isEqualTo("a b");
    await(() -> assertThat(client.figures(way).getDead()).isZero());
    assertThat(client.figures(target).getDroppedTotalMap()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue", "exchange", "exclusive"})
  void aFullTargetTakesTheDeadLettersOfADeletedQueue(String way) {
    String source = way + "-deleted";
    String target = way + "-heir";
    client.fanout(target, target);
    admin.queues().alter(target, rejecting(1));
    TestClient owner = new TestClient(CLUSTER, 2);
    owner
        .api
        .declareQueue(
            new QueueSpec(
                source,
                true,
                way.equals("exclusive"),
                false,
                ForwardingTest.deadLetters(OptionalLong.of(1), target, "")))
        .join();
    if (way.equals("queue")) {
      admin
          .queues()
          .alter(source, QueueSettings.DEFAULTS.withDeadLetters(DeadLetterPolicy.toQueue(target)));
    }
    assertThat(publish(client, "", source, "a b c")).isEqualTo("a b c");
    client.awaitReady(target, 1);
    await(() ->
        assertThat(client.figures(source))
            .matches(figures -> figures.getDeadTotal() == 3 && figures.getDead() == 2));

    if (!way.equals("exclusive")) {
      owner.api.deleteQueue(source, false, false).join();
    }
    owner.api.close().join();

    assertThat(owner.broker.queueLookup().byName(source)).isNull();
    assertThat(client.figures(target).getReady()).isEqualTo(3);
    assertThat(lease(target, 3)).isEqualTo("a b c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "unbound"})
  void deadLettersWithoutADestinationAreCountedWhenTheirQueueIsDeleted(String exchange) {
    client.fanout("unbound");
    admin
        .queues()
        .create(
            "orphan",
            QueueSettings.DEFAULTS
                .withLengthMax(0)
                .withKeepUnroutable(true)
                .withDeadLetters(DeadLetterPolicy.toExchange(exchange, null)));
    assertThat(publish(client, "", "orphan", "a b")).isEqualTo("a b");
    await(() -> assertThat(client.figures("orphan").getDead()).isEqualTo(2));
    var dropped =
        client.broker.metrics().registry().get("funes.gateway.dead.letters.dropped").counter();
    double before = dropped.count();

    client.api.deleteQueue("orphan", false, false).join();

    assertThat(dropped.count()).isEqualTo(before + 2);
  }

  @Test
  void aNativeDeletionCountsWaitingDeadLettersAsALossAndForwardsNone() {
    admin.queues().create("crowded", rejecting(1));
    admin
        .queues()
        .create(
            "removed",
            QueueSettings.DEFAULTS
                .withLengthMax(0)
                .withDeadLetters(DeadLetterPolicy.toQueue("crowded")));
    assertThat(publish(client, "", "removed", "a b c")).isEqualTo("a b c");
    await(() ->
        assertThat(client.figures("removed"))
            .matches(figures -> figures.getDeadTotal() == 3 && figures.getDead() == 2));

    assertThat(admin.assess(List.of(ProposedChange.deleteQueue("removed"))).losses())
        .map(loss -> loss.description())
        .anyMatch(text -> text.startsWith("queue removed: 2 "));
    admin.queues().delete("removed");

    assertThat(client.figures("crowded").getReady()).isEqualTo(1);
  }

  private static QueueSettings rejecting(long lengthMax) {
    return QueueSettings.DEFAULTS
        .withLeaseMillis(600_000)
        .withLengthMax(lengthMax)
        .withOverflow(OverflowPolicy.REJECT);
  }

  private static QueueSettings spilling(DeadLetterPolicy target) {
    return rejecting(1).withOverflow(OverflowPolicy.REJECT_AND_DEAD_LETTER).withDeadLetters(target);
  }

  /** Publishes the words without waiting in between, and returns those that were accepted. */
  private static String publish(TestClient client, String exchange, String key, String words) {
    var results =
        Stream.of(words.split(" "))
            .map(word -> Map.entry(word, send(client, exchange, key, word)))
            .toList();
    return results.stream()
        .filter(each -> each.getValue().join())
        .map(Map.Entry::getKey)
        .collect(Collectors.joining(" "));
  }

  private static CompletableFuture<Boolean> send(
      TestClient client, String exchange, String key, String value) {
    return client
        .api
        .publish(message(exchange, key, value), List.of())
        .exceptionally(failure -> {
          assertThat(GatewayException.from(failure).kind())
              .as("%s", failure)
              .isEqualTo(GatewayException.Kind.FULL);
          return false;
        });
  }

  private static Message message(String exchange, String key, String value) {
    return new Message(exchange, key, null, value.getBytes(UTF_8), List.of());
  }

  private String lease(String queue, int count) {
    List<String> values = new ArrayList<>();
    await(() -> {
      var request =
          ReceiveRequest.newBuilder().setQueue(queue).setRecordsMax(count - values.size()).build();
      client
          .broker
          .queues()
          .receive(client.context, request)
          .join()
          .getDeliveriesList()
          .forEach(each -> values.add(each.getRecord().getValue().toStringUtf8()));
      assertThat(values).hasSize(count);
    });
    return String.join(" ", values);
  }
}
