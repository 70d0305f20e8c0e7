package dev.funes.model;

import static dev.funes.model.Clients.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.record.Header;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.eclipse.paho.client.mqttv3.MqttClient;

/** The ways to publish to the topic of a queue, or to an exchange. */
enum Protocol {
  NATIVE,
  KAFKA,
  HTTP,
  AMQP,
  STOMP,
  MQTT,
  /** SQS for a queue, and SNS for an exchange. */
  AWS;

  static final String ROUTING_KEY = "t";

  interface Send {
    /** Returns when the node has accepted the message, and throws otherwise. */
    void send(Message message) throws Exception;
  }

  record Sender(Send send, AutoCloseable client) {}

  /** Whether it writes to an exchange's topic, so that the node routes after it has responded. */
  boolean writesRecords() {
    return this == NATIVE || this == KAFKA || this == HTTP;
  }

  /** Producers cache a topic's settings, so each step has a new one. */
  Sender open(Clients clients, String topic) throws Exception {
    return switch (this) {
      case NATIVE -> {
        Producer producer = Producer.open(clients.config());
        yield new Sender(
            message -> producer.send(nativeRecord(clients, topic, message)).get(), producer);
      }
      case KAFKA -> {
        var producer = clients.newKafkaProducer(Map.of());
        yield new Sender(message -> sendKafka(producer, clients, topic, message), producer);
      }
      case MQTT -> {
        MqttClient client = clients.newMqttClient(MqttClient.generateClientId(), true, null);
        String name = Model.isExchange(topic) ? ROUTING_KEY : "$queue/" + topic;
        yield new Sender(
            message -> client.publish(name, message.value(clients), 1 + message.id() % 2, false),
            () -> Clients.disconnect(client));
      }
      case HTTP -> new Sender(message -> sendHttp(clients, topic, message), () -> {});
      case AMQP -> new Sender(message -> sendAmqp(clients, topic, message), () -> {});
      case STOMP -> new Sender(message -> sendStomp(clients, topic, message), () -> {});
      case AWS -> new Sender(message -> sendAws(clients, topic, message), () -> {});
    };
  }

  static ProducerRecord nativeRecord(Clients clients, String topic, Message message) {
    List<Header> headers = new ArrayList<>();
    message
        .headers()
        .forEach((name, value) -> headers.add(new Header(name, value.getBytes(UTF_8))));
    return new ProducerRecord(
        topic, null, message.keyBytes(), message.value(clients), headers, ProducerRecord.NOW);
  }

  static void sendKafka(
      KafkaProducer<byte[], byte[]> producer, Clients clients, String topic, Message message)
      throws Exception {
    var record =
        new org.apache.kafka.clients.producer.ProducerRecord<>(
            topic, message.keyBytes(), message.value(clients));
    message.headers().forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
    producer.send(record).get();
  }

  private static void sendHttp(Clients clients, String topic, Message message) throws Exception {
    List<String> query = new ArrayList<>();
    message.headers().forEach((name, value) -> query.add("header=" + name + "=" + value));
    if (message.key() != null) {
      query.add("key=" + message.key());
    }
    clients.post(
        "/topics/" + topic + "/records?" + String.join("&", query),
        "application/octet-stream",
        message.value(clients));
  }

  private static void sendAmqp(Clients clients, String topic, Message message) throws Exception {
    Map<String, Object> headers =
        message.key() == null ? Map.of() : Map.of("funes-key", message.key());
    var properties =
        MessageProperties.PERSISTENT_BASIC
            .builder()
            .headers(headers)
            .priority(message.priority())
            .build();
    boolean isExchange = Model.isExchange(topic);
    Channel channel = clients.channel();
    channel.basicPublish(
        isExchange ? Model.exchangeOf(topic) : "",
        isExchange ? ROUTING_KEY : topic,
        properties,
        message.value(clients));
    channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
  }

  private static void sendAws(Clients clients, String topic, Message message) {
    if (Model.isExchange(topic)) {
      String arn = "arn:aws:sns:us-east-1:000000000000:" + Model.exchangeOf(topic);
      clients
          .sns()
          .publish(request ->
              request.topicArn(arn).message(message.json()).messageGroupId(message.key()));
      return;
    }
    String deduplicationId = QueueKind.isFifo(topic) ? "id" + message.id() : null;
    clients
        .sqs()
        .sendMessage(request ->
            request
                .queueUrl(clients.queueUrl(topic))
                .messageBody(message.json())
                .messageGroupId(message.key())
                .messageDeduplicationId(deduplicationId));
  }

  private static void sendStomp(Clients clients, String topic, Message message) throws IOException {
    String destination =
        topic.equals(Model.AMQ_TOPIC)
            ? "/topic/" + ROUTING_KEY
            : Model.isExchange(topic)
                ? "/exchange/" + Model.exchangeOf(topic)
                : "/amq/queue/" + topic;
    URI address = clients.uri("tcp", "stomp");
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.setTcpNoDelay(true);
      stompCall(socket, "CONNECT\naccept-version:1.2\nhost:/", new byte[0], "CONNECTED");
      byte[] value = message.value(clients);
      String key = message.key() == null ? "" : "\nfunes-key:" + message.key();
      stompCall(
          socket,
          "SEND\nreceipt:1\ndestination:" + destination + "\ncontent-length:" + value.length + key,
          value,
          "RECEIPT");
    }
  }

  private static void stompCall(Socket socket, String head, byte[] body, String expected)
      throws IOException {
    OutputStream out = socket.getOutputStream();
    out.write((head + "\n\n").getBytes(UTF_8));
    out.write(body);
    out.write(0);
    var response = new ByteArrayOutputStream();
    InputStream in = socket.getInputStream();
    for (int next = in.read(); next > 0; next = in.read()) {
      response.write(next);
    }
    if (!response.toString(UTF_8).strip().startsWith(expected)) {
      throw new IOException(response.toString(UTF_8));
    }
  }
}
