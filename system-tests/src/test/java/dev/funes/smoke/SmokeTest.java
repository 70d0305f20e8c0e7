package dev.funes.smoke;

import static dev.funes.model.Clients.TIMEOUT;
import static dev.funes.model.Clients.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.amqp.Publisher;
import com.rabbitmq.client.amqp.impl.AmqpEnvironmentBuilder;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Consumer;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.Subscription;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.model.Clients;
import dev.funes.server.testing.FunesCluster;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.stomp.StompClient;
import io.vertx.ext.stomp.StompClientOptions;
import java.lang.ref.Reference;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.model.Message;

/** Uses each protocol with its real client, and each main feature, on one three-node cluster. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmokeTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .withInitialRebalanceDelayMillis(0)
          .withListener("kafka")
          .withListener("http")
          .withListener("amqp")
          .withListener("aws")
          .withListener("mqtt")
          .withListener("stomp");

  private static final Duration POLL = Duration.ofMillis(200);

  @AutoClose private final Clients clients = new Clients(CLUSTER);

  @Test
  void aConsumerGroupResumesAtItsCommittedOffset() {
    createTopic("orders");
    produce("orders", List.of("a", "b"));
    assertThat(consume("orders", "shipping", 2)).containsExactly("a", "b");

    produce("orders", List.of("c"));

    assertThat(consume("orders", "shipping", 1)).containsExactly("c");
  }

  @Test
  void aReplayFiltersRecordsThatWereAlreadyConsumed() {
    createTopic("sales");
    produce("sales", List.of("{\"total\":5}", "{\"total\":500}", "{\"total\":50}"));
    consume("sales", "accounting", 3);

    assertThat(replay(allOf("sales").withFilter("json.total > 10")))
        .containsExactly("{\"total\":500}", "{\"total\":50}");
  }

  @Test
  void aTransactionWritesToBothTopicsOrNeither() {
    createTopic("debits");
    createTopic("credits");

    try (var producer = TransactionalProducer.open(clients.config(), "transfers")) {
      for (String outcome : List.of("aborted", "committed")) {
        try (Transaction transaction = producer.begin()) {
          transaction.send(record("debits", outcome)).join();
          transaction.send(record("credits", outcome)).join();
          if (outcome.equals("committed")) {
            transaction.commit();
          }
        }
      }
    }

    assertThat(consume("debits", "debit-audit", 1)).containsExactly("committed");
    assertThat(consume("credits", "credit-audit", 1)).containsExactly("committed");
  }

  @Test
  void aQueueRedeliversARecordUntilItIsAcknowledged() {
    clients.admin().queues().create("jobs", QueueSettings.DEFAULTS);
    produce("jobs", List.of("resize"));

    try (QueueConsumer jobs = QueueConsumer.open(clients.config(), "jobs")) {
      jobs.poll(TIMEOUT).getFirst().nack().join();
      QueueRecord again = jobs.poll(TIMEOUT).getFirst();
      again.ack().join();

      assertThat(text(again.value())).isEqualTo("resize");
      assertThat(again.deliveryCount()).isEqualTo(2);
    }
    awaitOneAck("jobs");
  }

  @Test
  void kafkaClientsProduceAndConsumeInAGroup() throws Exception {
    createTopic("payments");
    try (var producer = clients.newKafkaProducer(Map.of())) {
      producer
          .send(new org.apache.kafka.clients.producer.ProducerRecord<>("payments", bytes("paid")))
          .get();
    }

    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", CLUSTER.addresses("kafka"),
            "group.id", "ledger",
            "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("payments"));
      assertThat(consumer.poll(TIMEOUT)).extracting(each -> each.value()).containsExactly("paid");
      consumer.commitSync();
    }

    assertThat(clients.admin().committedOffsets("ledger"))
        .extracting(CommittedOffset::offset)
        .containsExactly(1L);
  }

  @Test
  void httpWritesAndReadsARecord() throws Exception {
    createTopic("visits");

    clients.post("/topics/visits/records", "application/octet-stream", bytes("home"));

    eventually(() ->
        assertThat(clients.get("/topics/visits/records").get("records"))
            .extracting(record -> record.get("value").asText())
            .containsExactly("home"));
  }

  @Test
  void amqpRoutesAConfirmedMessageThroughAnExchange() throws Exception {
    Channel channel = clients.channel();
    channel.exchangeDeclare("mail", "topic", true);
    channel.queueDeclare("letters", true, false, false, null);
    channel.queueBind("letters", "mail", "letter.*");
    var received = new CompletableFuture<String>();
    channel.basicConsume(
        "letters",
        (_, delivery) -> {
          channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
          received.complete(text(delivery.getBody()));
        },
        _ -> {});

    channel.basicPublish("mail", "letter.new", MessageProperties.PERSISTENT_BASIC, bytes("hello"));
    channel.waitForConfirmsOrDie();

    assertThat(received.get()).isEqualTo("hello");
    awaitOneAck("letters");
  }

  @Test
  void amqp10AcceptsAndDeliversAMessage() throws Exception {
    String uri = clients.uri("amqp", "amqp").toString();
    try (var environment = new AmqpEnvironmentBuilder().build();
        var connection = environment.connectionBuilder().uri(uri).build()) {
      connection.management().queue("parcels").declare();
      var received = new CompletableFuture<String>();
      connection
          .consumerBuilder()
          .queue("parcels")
          .messageHandler((context, message) -> {
            context.accept();
            received.complete(text(message.body()));
          })
          .build();
      Publisher publisher = connection.publisherBuilder().queue("parcels").build();
      var outcome = new CompletableFuture<Publisher.Context>();

      publisher.publish(publisher.message(bytes("box")), outcome::complete);

      assertThat(outcome.get().status()).isEqualTo(Publisher.Status.ACCEPTED);
      assertThat(received.get()).isEqualTo("box");
      awaitOneAck("parcels");
    }
  }

  @Test
  void sqsSendsReceivesAndDeletesAMessage() {
    String url = clients.sqs().createQueue(request -> request.queueName("tasks")).queueUrl();

    clients.sqs().sendMessage(request -> request.queueUrl(url).messageBody("print"));

    assertThat(receiveAndDelete(url)).isEqualTo("print");
    awaitOneAck("tasks");
  }

  @Test
  void snsDeliversToASubscribedQueue() {
    String url = clients.sqs().createQueue(request -> request.queueName("pager")).queueUrl();
    String topic = clients.sns().createTopic(request -> request.name("alerts")).topicArn();
    String queue = "arn:aws:sqs:us-east-1:000000000000:pager";
    clients.sns().subscribe(request -> request.topicArn(topic).protocol("sqs").endpoint(queue));

    clients.sns().publish(request -> request.topicArn(topic).message("disk full"));

    assertThat(receiveAndDelete(url)).contains("\"disk full\"", topic);
  }

  @Test
  void mqttDeliversToAMatchingSubscription() throws Exception {
    MqttClient client = clients.newMqttClient("sensor", true, null);
    try {
      var received = new CompletableFuture<String>();
      client.subscribe("rooms/+", 1, (_, message) -> received.complete(text(message.getPayload())));

      client.publish("rooms/kitchen", bytes("21"), 1, false);

      assertThat(received.get()).isEqualTo("21");
    } finally {
      Clients.disconnect(client);
    }
  }

  @Test
  void stompSendsToAQueueAndSubscribesToIt() throws Exception {
    URI address = clients.uri("tcp", "stomp");
    var options = new StompClientOptions().setHost(address.getHost()).setPort(address.getPort());
    Vertx vertx = Vertx.vertx();
    // Vert.x closes the connection once its client is garbage collected.
    StompClient client = StompClient.create(vertx, options.setVirtualHost("/"));
    try {
      var connection = client.connect().await();
      var received = new CompletableFuture<String>();

      connection.send("/queue/chat", Buffer.buffer("hi")).await();
      connection
          .subscribe("/queue/chat", frame -> received.complete(frame.getBodyAsString()))
          .await();

      assertThat(received.get()).isEqualTo("hi");
    } finally {
      Reference.reachabilityFence(client);
      vertx.close().await();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE) // It leaves a node down.
  void recordsAndCommittedOffsetsSurviveTheLeadersFailure() {
    List<String> all = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
    createTopic("events");
    produce("events", all.subList(0, 100));
    consume("events", "archive", 100);

    CLUSTER.kill(clients.admin().describeTopic("events").partitions().getFirst().leader().nodeId());
    produce("events", all.subList(100, 200));

    assertThat(consume("events", "archive", 100)).isEqualTo(all.subList(100, 200));
    assertThat(replay(allOf("events"))).isEqualTo(all);
  }

  private void createTopic(String name) {
    clients.admin().createTopic(name, 1, TopicSettings.DEFAULTS);
  }

  private void produce(String topic, List<String> values) {
    try (Producer producer = Producer.open(clients.config())) {
      var sent = values.stream().map(value -> producer.send(record(topic, value))).toList();
      sent.forEach(CompletableFuture::join);
    }
  }

  /** Joins the group, reads at least that many records, commits and leaves. */
  private List<String> consume(String topic, String group, int count) {
    List<String> values = new ArrayList<>();
    try (Consumer consumer = Consumer.open(clients.config(), group)) {
      consumer.subscribe(Subscription.to(topic));
      eventually(() -> {
        consumer.poll(POLL).forEach(each -> values.add(text(each.record().value())));
        assertThat(values).hasSizeGreaterThanOrEqualTo(count);
      });
      consumer.commit();
    }
    return values;
  }

  private ReplayRange allOf(String topic) {
    return ReplayRange.between(
        clients.admin().cut(List.of(topic), new LogPosition.Start()),
        clients.admin().cut(List.of(topic), new LogPosition.End()));
  }

  private List<String> replay(ReplayRange range) {
    List<String> values = new ArrayList<>();
    try (Replay replay = Replay.open(clients.config(), range)) {
      replay.forEachRemaining(each -> values.add(text(each.record().value())));
    }
    return values;
  }

  private String receiveAndDelete(String url) {
    List<Message> messages =
        clients
            .sqs()
            .receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(20))
            .messages();
    assertThat(messages).hasSize(1);
    String receipt = messages.getFirst().receiptHandle();
    clients.sqs().deleteMessage(request -> request.queueUrl(url).receiptHandle(receipt));
    return messages.getFirst().body();
  }

  private void awaitOneAck(String queue) {
    eventually(() -> assertThat(clients.figures(queue).ackedTotal()).isEqualTo(1));
  }

  private static ProducerRecord record(String topic, String value) {
    return ProducerRecord.of(topic, null, bytes(value));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
