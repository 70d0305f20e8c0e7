package dev.funes.amqp;

import static dev.funes.amqp.Amqp.PATIENCE;
import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.get;
import static dev.funes.amqp.Amqp.headers;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.Reply;
import dev.funes.client.Requester;
import dev.funes.record.Header;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages between AMQP clients and Kafka or native clients. */
@Tag("cluster")
class OtherProtocolsTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();

  private ClientConfig config;
  private Map<String, Object> kafka;
  private Channel channel;
  private String queue;

  @BeforeEach
  void declare() throws Exception {
    config = ClientConfig.builder().servers(broker.cluster().addresses()).build();
    kafka = Map.of("bootstrap.servers", broker.cluster().addresses("kafka"));
    channel = broker.channel();
    queue = queue(channel);
  }

  @Test
  void nativeAndKafkaClientsReadAnAmqpMessage() throws Exception {
    BasicProperties properties =
        headers(Map.of("funes-key", "k", "n", 42)).builder().contentType("text/plain").build();
    channel.basicPublish("", queue, properties, "hello".getBytes(UTF_8));

    try (QueueConsumer consumer = QueueConsumer.open(config, queue)) {
      QueueRecord record = consumer.receive(PATIENCE).orElseThrow();
      assertThat(text(record.key()) + "=" + text(record.value())).isEqualTo("k=hello");
      assertThat(record.record().headers())
          .contains(header("n", "42"), header("content-type", "text/plain"));
      record.ack().join();
    }
    assertThat(channel.basicGet(queue, true)).isNull();
    try (var consumer =
        new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(queue, 0)));
      consumer.seekToBeginning(consumer.assignment());
      var replayed = consumer.poll(PATIENCE).iterator().next();
      assertThat(replayed.key() + "=" + replayed.value()).isEqualTo("k=hello");
      assertThat(text(replayed.headers().lastHeader("n").value())).isEqualTo("42");
    }
  }

  @Test
  void nativeAndAmqpConsumersShareAQueue() throws Exception {
    channel.basicQos(1);
    Inbox inbox = new Inbox(channel, queue, false);
    Amqp.send(channel, queue, "a", "b");
    assertThat(inbox.bodies(1)).containsExactly("a");

    try (QueueConsumer consumer = QueueConsumer.open(config, queue)) {
      QueueRecord second = consumer.receive(PATIENCE).orElseThrow();
      assertThat(text(second.value())).isEqualTo("b");
      second.ack().join();
      channel.close();

      QueueRecord requeued = consumer.receive(PATIENCE).orElseThrow();
      assertThat(text(requeued.value())).isEqualTo("a");
      assertThat(requeued.deliveryCount()).isEqualTo(2);
    }
  }

  @Test
  void anAmqpClientReadsANativeRecord() throws Exception {
    List<Header> headers =
        List.of(
            header("n", "42"), header("funes-message-id", "m1"), header("funes-priority", "200"));
    try (Producer producer = Producer.open(config)) {
      producer
          .send(new ProducerRecord(queue, null, null, null, headers, ProducerRecord.NOW))
          .join();
    }

    GetResponse message = get(channel, queue);

    assertThat(message.getBody()).isEmpty();
    assertThat(message.getProps().getMessageId()).isEqualTo("m1");
    assertThat(message.getProps().getPriority()).isEqualTo(200);
    assertThat(message.getProps().getHeaders()).hasToString("{n=42}");
  }

  @Test
  void anExchangeRoutesAKafkaRecordByItsKey() throws Exception {
    String events = exchange(channel, "topic");
    channel.queueBind(queue, events, "order.*");
    try (var producer =
        new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
      for (String key : List.of("user.new", "order.new")) {
        var record =
            new org.apache.kafka.clients.producer.ProducerRecord<>("exchange." + events, key, "v");
        producer.send(record).get();
      }
    }

    GetResponse message = get(channel, queue);

    assertThat(message.getEnvelope().getExchange()).isEqualTo(events);
    assertThat(message.getEnvelope().getRoutingKey()).isEqualTo("order.new");
    assertThat(text(message.getBody())).isEqualTo("v");
  }

  @Test
  void anExchangeRoutesACopyOfARoutedMessageInAKafkaTransaction() throws Exception {
    String events = exchange(channel, "fanout");
    channel.queueBind(queue, events, "");
    Map<String, Object> settings = new HashMap<>(kafka);
    settings.putAll(Map.of("transactional.id", events, "compression.type", "gzip"));
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (String value : List.of("aborted", "committed")) {
        var record =
            new org.apache.kafka.clients.producer.ProducerRecord<>(
                "exchange." + events, "k", value);
        record.headers().add("funes-exchange", events.getBytes(UTF_8));
        producer.beginTransaction();
        producer.send(record).get();
        if (value.equals("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }

    assertThat(text(get(channel, queue).getBody())).isEqualTo("committed");
  }

  @Test
  void anAmqpServerRepliesToANativeRequester() throws Exception {
    try (Requester requester = Requester.open(config)) {
      CompletableFuture<Reply> reply = requester.request(queue, null, new byte[1], PATIENCE);
      BasicProperties request = get(channel, queue).getProps();

      var response =
          new BasicProperties.Builder().correlationId(request.getCorrelationId()).build();
      channel.basicPublish("", request.getReplyTo(), response, "pong".getBytes(UTF_8));

      assertThat(text(reply.join().value())).isEqualTo("pong");
    }
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
