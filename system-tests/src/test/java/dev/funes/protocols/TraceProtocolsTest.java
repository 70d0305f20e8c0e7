package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.LogPosition;
import dev.funes.client.MessageTrace;
import dev.funes.client.QueueSettings;
import dev.funes.client.TraceQuery;
import dev.funes.client.TracedRecord;
import dev.funes.model.Clients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Traces messages that the clients of Kafka, AMQP, SQS and SNS have sent. */
@Tag("cluster")
class TraceProtocolsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withListener("kafka").withListener("amqp").withListener("aws");

  private static final Clients CLIENTS = new Clients(CLUSTER);
  private static final String QUEUE_ARN = "arn:aws:sqs:us-east-1:000000000000:";

  @AfterAll
  static void close() {
    CLIENTS.close();
  }

  @Test
  void anAmqpMessageIsFollowedThroughExchangesAndDeadLetters() throws Exception {
    bind("failed", "parked", "#", Map.of());
    bind("shop", "billing", "paid", Map.of("x-dead-letter-exchange", "failed"));
    bind("shop", "refunds", "refunded", Map.of());
    bind("inner", "mail", "#", Map.of());
    CLIENTS.channel().exchangeBind("inner", "shop", "#");
    CLIENTS.channel().exchangeBind("shop", "inner", "#");
    publish("shop", "paid", "m1");
    publish("shop", "paid", "m2");
    reject("billing");

    expect(
        TraceQuery.byMessageId("exchange.shop", "m1"),
        "billing@0 FORWARDED REJECTED",
        "parked@0 WAITING",
        "mail@0 WAITING");
    MessageTrace fromQueue =
        expect(TraceQuery.byMessageId("mail", "m2"), "mail@1 WAITING", "billing@1 WAITING");
    assertThat(fromQueue.notes()).isEmpty();
    assertThat(fromQueue.copies())
        .extracting(TracedRecord::matchedBy)
        .containsOnly(TracedRecord.MatchedBy.MESSAGE_ID);
  }

  @Test
  void exchangesAndQueuesOfAVirtualHostAreFollowed() throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri("amqp://" + CLUSTER.address("amqp", 1) + "/eu");
    try (var connection = factory.newConnection()) {
      Channel channel = connection.createChannel();
      channel.exchangeDeclare("rest", "fanout");
      channel.exchangeDeclare("in", "direct", true, false, Map.of("alternate-exchange", "rest"));
      channel.queueDeclare("old", true, false, false, Map.of());
      channel.queueDeclare(
          "short",
          true,
          false,
          false,
          Map.of(
              "x-message-ttl",
              1,
              "x-dead-letter-exchange",
              "",
              "x-dead-letter-routing-key",
              "old"));
      channel.queueBind("short", "rest", "");
      channel.basicPublish("in", "k", null, new byte[0]);

      String topic =
          CLIENTS.admin().exchanges().list().stream()
              .filter(each -> each.name().equals("in"))
              .findAny()
              .orElseThrow()
              .topic();
      expect(TraceQuery.byOffset(topic, 0), "eu.short@0 FORWARDED EXPIRED", "eu.old@0 WAITING");
    }
  }

  @Test
  void anAcknowledgedMessageDoesNotGetTheDeadLetterOfItsDuplicate() throws Exception {
    bind("twice-failed", "twice-parked", "#", Map.of());
    bind("twice", "twice", "#", Map.of("x-dead-letter-exchange", "twice-failed"));
    publish("", "twice", "m");
    publish("", "twice", "m");
    CLIENTS
        .channel()
        .basicAck(CLIENTS.channel().basicGet("twice", false).getEnvelope().getDeliveryTag(), false);
    reject("twice");

    assertThat(
            expect(
                    TraceQuery.byOffset("twice", 1),
                    "twice@1 FORWARDED REJECTED",
                    "twice-parked@0 WAITING")
                .notes())
        .isEmpty();
    assertThat(explanation(expect(TraceQuery.byOffset("twice", 0), "twice@0 DONE")))
        .isEqualTo("acknowledged");

    CLIENTS.admin().queues().create("elsewhere", QueueSettings.DEFAULTS);
    CLIENTS
        .admin()
        .queues()
        .alter(
            "twice", QueueSettings.DEFAULTS.withDeadLetters(DeadLetterPolicy.toQueue("elsewhere")));
    assertThat(explanation(expect(TraceQuery.byOffset("twice", 1), "twice@1 DONE")))
        .startsWith("probably");

    try (var producer = CLIENTS.newKafkaProducer(Map.of())) {
      var withoutOrigin = new ProducerRecord<byte[], byte[]>("elsewhere", "body".getBytes(UTF_8));
      Map.of(
              "n",
              "1",
              "funes-message-id",
              "m",
              "funes-death",
              "queue=twice&reason=rejected&count=1&time=1")
          .forEach((name, value) -> withoutOrigin.headers().add(name, value.getBytes(UTF_8)));
      producer.send(withoutOrigin).get();
    }
    assertThat(
            explanation(
                expect(
                    TraceQuery.byOffset("twice", 0),
                    "twice@0 FORWARDED REJECTED",
                    "elsewhere@0 WAITING")))
        .startsWith("uncertain");
  }

  @Test
  void theCopiesOfIdenticalRecordsAreUncertain() throws Exception {
    bind("twins", "twins", "#", Map.of());
    try (var producer = CLIENTS.newKafkaProducer(Map.of())) {
      var record =
          new ProducerRecord<>(
              "exchange.twins", 0, System.currentTimeMillis(), new byte[] {'k'}, new byte[1]);
      producer.send(record).get();
      producer.send(record).get();
    }

    assertThat(
            expect(TraceQuery.byOffset("exchange.twins", 1), "twins@0 WAITING").notes().toString())
        .contains("may belong to the identical message at exchange.twins 0:0");
  }

  @Test
  void aFullQueueThatRefusedItsCopyIsNamed() throws Exception {
    bind("crowd", "roomy", "#", Map.of());
    bind("crowd", "tight", "#", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
    publish("crowd", "k", "fits");
    publish("crowd", "k", "extra");
    CLIENTS.channel().basicGet("tight", true);

    Clients.eventually(() ->
        assertThat(
                expect(TraceQuery.byMessageId("exchange.crowd", "extra"), "roomy@1 WAITING")
                    .notes()
                    .toString())
            .contains("queue tight may have refused", "1 queue-full"));
    assertThat(
            CLIENTS
                .admin()
                .diagnostics()
                .trace(TraceQuery.byMessageId("tight", "extra"))
                .notes()
                .toString())
        .contains("queue tight may have refused");
    assertThat(
            explanation(expect(TraceQuery.byOffset("tight", 0), "tight@0 DONE", "roomy@0 WAITING")))
        .isEqualTo("acknowledged");
  }

  @Test
  void aRunningGroupIsListedBeforeItsFirstCommit() throws Exception {
    bind("fresh", "fresh", "#", Map.of());
    publish("", "fresh", "m");
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            CLUSTER.addresses("kafka"),
            "group.id",
            "newcomers",
            "enable.auto.commit",
            false);
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of("fresh"));
      Clients.eventually(() -> {
        consumer.poll(Duration.ofMillis(100));
        assertThat(consumer.assignment()).isNotEmpty();
      });

      assertThat(expect(TraceQuery.byOffset("fresh", 0), "fresh@0 WAITING").record().groups())
          .map(group -> group.name() + " " + group.committedOffset())
          .containsExactly("newcomers null");
    }
  }

  @Test
  void aRetryLoopIsFollowedWithoutAnId() throws Exception {
    CLIENTS
        .channel()
        .queueDeclare(
            "work",
            true,
            false,
            false,
            Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "wait a bit"));
    CLIENTS
        .channel()
        .queueDeclare(
            "wait a bit",
            true,
            false,
            false,
            Map.of(
                "x-dead-letter-exchange",
                "",
                "x-dead-letter-routing-key",
                "work",
                "x-message-ttl",
                1));
    publish("", "work", null);
    reject("work");
    reject("work");

    MessageTrace trace =
        expect(
            TraceQuery.byOffset("work", 0),
            "work@0 FORWARDED REJECTED",
            "wait_a_bit@0 FORWARDED EXPIRED",
            "work@1 FORWARDED REJECTED",
            "wait_a_bit@1 FORWARDED EXPIRED",
            "work@2 WAITING");
    assertThat(trace.copies())
        .extracting(TracedRecord::matchedBy)
        .containsOnly(TracedRecord.MatchedBy.CONTENT);
  }

  @Test
  void aLaterIdenticalMessageIsNotTakenForACopy() throws Exception {
    CLIENTS.channel().exchangeDeclare("early", "topic");
    publish("early", "k", null);
    bind("early", "bound-later", "#", Map.of());
    publish("early", "k", null);
    CLIENTS.channel().queueBind(CLIENTS.channel().queueDeclare().getQueue(), "early", "#");

    assertThat(expect(TraceQuery.byOffset("exchange.early", 0)).notes().toString())
        .contains("no copy was found", "an exclusive queue");
    expect(TraceQuery.byOffset("exchange.early", 1), "bound-later@0 WAITING");

    CLIENTS.admin().trimTopic("bound-later", new LogPosition.End(), false);
    assertThat(expect(TraceQuery.byOffset("exchange.early", 1)).notes().toString())
        .contains("not known whether topic bound-later got a copy");
  }

  @Test
  void aMessageThatAFullQueueRejectedIsFoundInItsTarget() throws Exception {
    bind("spill", "spilled", "#", Map.of());
    bind(
        "busy",
        "full",
        "#",
        Map.of(
            "x-max-length",
            1,
            "x-overflow",
            "reject-publish-dlx",
            "x-dead-letter-exchange",
            "spill"));
    publish("busy", "k", "fits");
    publish("busy", "k", "extra");

    expect(TraceQuery.byMessageId("exchange.busy", "extra"), "spilled@0 WAITING");
  }

  @Test
  void aKafkaRecordIsFollowedThroughAnExchangeAndFoundByItsSqsId() throws Exception {
    bind("bridge", "bridged", "order", Map.of());
    produce("exchange.bridge", "order");
    String url = CLIENTS.sqs().getQueueUrl(get -> get.queueName("bridged")).queueUrl();
    String id =
        CLIENTS
            .sqs()
            .receiveMessage(get -> get.queueUrl(url).waitTimeSeconds(20).visibilityTimeout(600))
            .messages()
            .getFirst()
            .messageId();

    expect(TraceQuery.byKey("exchange.bridge", "order".getBytes(UTF_8)), "bridged@0 LEASED");
    assertThat(
            expect(TraceQuery.byMessageId("bridged", id), "bridged@0 LEASED")
                .record()
                .queues()
                .getFirst()
                .holder())
        .isEmpty();
  }

  @Test
  void anSqsMessageIsFollowedToItsDeadLetterQueue() {
    sqsQueue("poison", Map.of());
    String url =
        sqsQueue(
            "tasks",
            Map.of(
                "RedrivePolicy",
                "{\"maxReceiveCount\":1,\"deadLetterTargetArn\":\"" + QUEUE_ARN + "poison\"}"));
    String id = CLIENTS.sqs().sendMessage(send -> send.queueUrl(url).messageBody("b")).messageId();
    CLIENTS.sqs().receiveMessage(get -> get.queueUrl(url).waitTimeSeconds(20).visibilityTimeout(0));

    expect(
        TraceQuery.byMessageId("tasks", id),
        "tasks@0 FORWARDED DELIVERY_LIMIT",
        "poison@0 WAITING");
  }

  @Test
  void anSnsMessageIsFoundWithAndWithoutAnEnvelope() {
    String topic = CLIENTS.sns().createTopic(create -> create.name("news")).topicArn();
    subscribe(topic, "wrapped", Map.of("DelaySeconds", "600"), Map.of());
    subscribe(topic, "raw", Map.of(), Map.of("RawMessageDelivery", "true"));
    subscribe(topic, "picky", Map.of(), Map.of("FilterPolicy", "{\"a\":[\"b\"]}"));
    String id = CLIENTS.sns().publish(send -> send.topicArn(topic).message("b")).messageId();
    produce("exchange.news", "k");

    expect(TraceQuery.byMessageId("exchange.news", id), "wrapped@0 DELAYED", "raw@0 WAITING");
    assertThat(expect(TraceQuery.byOffset("exchange.news", 1), "raw@1 WAITING").notes().toString())
        .contains("envelopes cannot be recognized");
  }

  @Test
  void theCopiesOfAFifoTopicAreFound() {
    String topic =
        CLIENTS
            .sns()
            .createTopic(
                create -> create.name("steps.fifo").attributes(Map.of("FifoTopic", "true")))
            .topicArn();
    subscribe(topic, "steps.fifo", Map.of("FifoQueue", "true"), Map.of());
    String id =
        CLIENTS
            .sns()
            .publish(send ->
                send.topicArn(topic).message("b").messageGroupId("g").messageDeduplicationId("d"))
            .messageId();
    produce("exchange.steps.fifo", "g");

    expect(TraceQuery.byMessageId("exchange.steps.fifo", id), "steps.fifo@0 WAITING");
    expect(TraceQuery.byOffset("exchange.steps.fifo", 1), "steps.fifo@1 WAITING");
  }

  /** Waits for one match with these states. Names of queues lack their hash. */
  private static MessageTrace expect(TraceQuery query, String... states) {
    List<MessageTrace> matches = new ArrayList<>();
    Clients.eventually(() -> {
      matches.clear();
      matches.addAll(CLIENTS.admin().diagnostics().trace(query).matches());
      assertThat(matches).hasSize(1);
      MessageTrace trace = matches.getFirst();
      assertThat(
              Stream.concat(Stream.of(trace.record()), trace.copies().stream())
                  .flatMap(TraceProtocolsTest::states))
          .as("%s", trace)
          .containsExactlyInAnyOrder(states);
    });
    return matches.getFirst();
  }

  private static String explanation(MessageTrace trace) {
    return trace.record().queues().getFirst().explanation();
  }

  private static Stream<String> states(TracedRecord record) {
    return record.queues().stream()
        .map(each ->
            "%s@%d %s %s"
                .formatted(
                    each.queue().replaceFirst("--.*", ""),
                    record.offset(),
                    each.state(),
                    Objects.toString(each.reason(), ""))
                .strip());
  }

  private static void bind(String exchange, String queue, String key, Map<String, Object> arguments)
      throws Exception {
    Channel channel = CLIENTS.channel();
    channel.exchangeDeclare(exchange, "topic");
    channel.queueDeclare(queue, true, false, false, arguments);
    channel.queueBind(queue, exchange, key);
  }

  private static void publish(String exchange, String key, String id) throws Exception {
    CLIENTS
        .channel()
        .basicPublish(
            exchange,
            key,
            new AMQP.BasicProperties.Builder().messageId(id).headers(Map.of("n", 1)).build(),
            "body".getBytes(UTF_8));
    CLIENTS.channel().waitForConfirms();
  }

  private static void reject(String queue) {
    Clients.eventually(() -> {
      var delivery = CLIENTS.channel().basicGet(queue, false);
      assertThat(delivery).isNotNull();
      CLIENTS.channel().basicReject(delivery.getEnvelope().getDeliveryTag(), false);
    });
  }

  private static void produce(String topic, String key) {
    try (var producer = CLIENTS.newKafkaProducer(Map.of())) {
      assertThat(
              producer.send(
                  new ProducerRecord<>(topic, key.getBytes(UTF_8), "body".getBytes(UTF_8))))
          .succeedsWithin(Duration.ofMinutes(1));
    }
  }

  private static String sqsQueue(String name, Map<String, String> attributes) {
    return CLIENTS
        .sqs()
        .createQueue(create -> create.queueName(name).attributesWithStrings(attributes))
        .queueUrl();
  }

  private static void subscribe(
      String topic, String queue, Map<String, String> ofQueue, Map<String, String> ofSubscription) {
    sqsQueue(queue, ofQueue);
    CLIENTS
        .sns()
        .subscribe(add ->
            add.topicArn(topic)
                .protocol("sqs")
                .endpoint(QUEUE_ARN + queue)
                .attributes(ofSubscription));
  }
}
