package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.cluster.FeatureLevel;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.TraceMessagesRequest;
import dev.funes.proto.v1.TraceMessagesResponse;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.security.Principal;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with {@code keep-consumed-messages: false}. The trims are slow, so one test has all cases.
 */
@Tag("cluster")
class ConsumedMessagesTest {
  private List<Integer> ports;
  private FunesNode node;
  private TestClient client;

  @BeforeEach
  void startNode(@TempDir Path directory) throws IOException {
    ports = FreePorts.pick(2);
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"),
            """
            cluster: test
            data: %s
            raft-groups: 1
            keep-consumed-messages: false
            nodes: [{id: 1, host: 127.0.0.1, port: %d, raft-port: %d}]
            """
                .formatted(directory.resolve("data"), ports.get(0), ports.get(1)));
    node =
        FunesNode.start(
            NodeConfig.load(file, 1),
            (why, cause) -> {
              throw new AssertionError(why, cause);
            });
    eventually().until(() -> node.replica().view().featureLevel() == FeatureLevel.SUPPORTED);
    client = new TestClient(NodeContexts.of(node), Principal.ANONYMOUS, "/");
  }

  @AfterEach
  void stopNode() {
    client.close();
    node.close();
  }

  @Test
  void onlyWhatIsStillNeededStays() {
    client
        .broker
        .topics()
        .create(
            client.context,
            CreateTopicRequest.newBuilder().setName("attached").setPartitionCount(1).build())
        .join();
    client.queues("done", "leased", "shared", "attached", "delayed", "deduplicated");
    QueueArguments stream =
        new DeclarationArguments(new HashMap<>(Map.of("x-queue-type", "stream")), "").ofQueue();
    client.api.declareQueue(new QueueSpec("stream", true, false, false, stream)).join();
    createNative("worker", "stream");
    createNative("dead", "dead");
    createNative("second", "shared");
    for (String exchange : List.of("plain", "read")) {
      client
          .api
          .declareExchange(TestClient.exchange(exchange, ExchangeType.EXCHANGE_TYPE_FANOUT))
          .join();
    }
    createNative("audit", "exchange.read");
    for (String queue : List.of("done", "leased", "shared", "attached", "dead", "stream")) {
      client.api.bind(TestClient.toQueue("plain", queue, "")).join();
    }
    for (String value : List.of("a", "b", "c")) {
      for (String exchange : List.of("plain", "read", "amq.topic")) {
        client.publish(exchange, "", value).join();
      }
    }
    assertThat(log("exchange.plain").endOffset()).isZero();
    consumeBehindAScheduledMessage();
    publishThree(
        "delayed",
        MessageHeaders.DELIVER_AT,
        Long.toString(System.currentTimeMillis() + 3_600_000));
    publishThree("deduplicated", MessageHeaders.DEDUP_ID, "id");

    ack("attached", 3);
    ack("worker", 3);
    ack("deduplicated", 3);
    ack("delayed", 2);
    ack("shared", 3);
    ack("second", 1);
    ack("audit", 1);
    ack("dead", 1);
    client.api.settle(List.of(client.get("dead")), Disposition.REJECT).join();
    ack("dead", 1);
    ack("leased", 1);
    ReceivedMessage held = client.get("leased");
    ack("leased", 1);
    ack("done", 3);
    eventually().until(() -> log("done").logStartOffset() == 3);
    assertThat(log("done").sizeBytes()).isZero();
    assertThat(log("stream").logStartOffset()).isZero();

    // A record that a producer writes to the exchange is routed, and trimmed in a later round.
    try (Producer producer =
        Producer.open(ClientConfig.builder().servers("127.0.0.1:" + ports.getFirst()).build())) {
      producer.send(ProducerRecord.of("exchange.plain", null, "d".getBytes(UTF_8))).join();
    }
    List<String> needFromSecond =
        List.of(
            "exchange.plain",
            "exchange.read",
            "leased",
            "shared",
            "dead",
            "delayed",
            "deduplicated");
    eventually()
        .untilAsserted(() ->
            assertThat(needFromSecond)
                .allSatisfy(
                    topic -> assertThat(log(topic).logStartOffset()).as(topic).isEqualTo(1)));
    assertThat(TestClient.text(client.get("done"))).isEqualTo("d");
    assertThat(log("attached").logStartOffset()).isZero();
    assertThat(log("exchange.amq.topic").logStartOffset()).isZero();
    assertThat(log("exchange.amq.topic").endOffset()).isEqualTo(3);
    client.api.settle(List.of(held), Disposition.REQUEUE).join();
    for (String queue : List.of("leased", "second", "audit")) {
      assertThat(TestClient.text(client.get(queue))).as(queue).isEqualTo("b");
    }

    eventually().until(() -> log("exchange.later").sizeBytes() < 1_000);
    TraceMessagesResponse traced =
        client
            .broker
            .traces()
            .trace(
                client.context,
                TraceMessagesRequest.newBuilder()
                    .setTopic("exchange.later")
                    .setMessageId("first")
                    .build())
            .join();
    assertThat(traced.getMatchesList()).isNotEmpty();
    assertThat(traced.getNotesList()).anyMatch(note -> note.contains("keep-consumed-messages"));
  }

  /** Both messages wait in the exchange's topic, and only the large second one becomes due. */
  private void consumeBehindAScheduledMessage() {
    client
        .api
        .declareExchange(
            new ExchangeSpec(
                "later",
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
    client.queues("due");
    client.api.bind(TestClient.toQueue("later", "due", "")).join();
    schedule("first", 1, 3_600_000);
    schedule("second", 300_000, 200);
    ack("due", 1);
    assertThat(log("exchange.later").endOffset()).isGreaterThanOrEqualTo(2);
  }

  private void schedule(String id, int bytes, long delayMillis) {
    List<Header> headers =
        List.of(
            new Header(MessageHeaders.MESSAGE_ID, id.getBytes(UTF_8)),
            new Header(MessageHeaders.DELAY, Long.toString(delayMillis).getBytes(UTF_8)));
    client.api.publish(new Message("later", "", null, new byte[bytes], headers), List.of()).join();
  }

  @Test
  void aScheduledMessageStaysWhileThoseAroundItAreRoutedAndTrimmed() {
    var later =
        new ExchangeSpec(
            "later",
            ExchangeType.EXCHANGE_TYPE_FANOUT,
            true,
            false,
            false,
            Optional.empty(),
            true,
            Optional.empty(),
            Optional.empty(),
            ArgumentTable.EMPTY);
    client.api.declareExchange(later).join();
    client.queues("due");
    client.api.bind(TestClient.toQueue("later", "due", "")).join();

    for (String delay : List.of("1", "3600000", "1")) {
      var header = new Header(MessageHeaders.DELAY, delay.getBytes(UTF_8));
      client.api.publish(new Message("later", "", null, null, List.of(header)), List.of()).join();
    }

    eventually().until(() -> client.ready("due") == 2);
    eventually().until(() -> log("exchange.later").logStartOffset() > 0);
    assertThat(log("exchange.later").logStartOffset()).isOne();
    var describe = DescribeExchangeRequest.newBuilder().setName("later").build();
    assertThat(client.broker.exchanges().describe(client.context, describe).join().getScheduled())
        .isOne();
  }

  private void createNative(String queue, String topic) {
    client
        .broker
        .queues()
        .create(
            client.context, CreateQueueRequest.newBuilder().setName(queue).setTopic(topic).build())
        .join();
  }

  /** The second message has the header. */
  private void publishThree(String queue, String header, String value) {
    client.publish("", queue, "a").join();
    client
        .api
        .publish(
            new Message(
                "", queue, null, new byte[1], List.of(new Header(header, value.getBytes(UTF_8)))),
            List.of())
        .join();
    client.publish("", queue, "c").join();
  }

  private void ack(String queue, int count) {
    for (int i = 0; i < count; i++) {
      client.api.settle(List.of(client.get(queue)), Disposition.ACK).join();
    }
  }

  private PartitionLog log(String topic) {
    return node.replica().log(node.replica().view().topic(topic).partition(0));
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(60));
  }
}
