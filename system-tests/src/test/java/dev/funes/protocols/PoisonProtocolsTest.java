package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.NewQueue;
import dev.funes.client.PartitionDescription;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueuePosition;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.model.Clients;
import dev.funes.server.testing.FunesCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In each protocol, a consumer that prefetches crashes on one record, and starts again. The queues
 * have partitions in several Raft groups.
 */
@Tag("cluster")
class PoisonProtocolsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withListener("amqp")
          .withListener("aws")
          .withListener("stomp")
          .withListener("mqtt")
          .withListener("http");

  private static final Clients CLIENTS = new Clients(CLUSTER);
  private static final int PARTITIONS = 2;
  private static final int POLL_MILLIS = 100;
  private static final String POISON = "poison";
  private static final List<String> GOOD = IntStream.range(0, 7).mapToObj(i -> "v" + i).toList();
  private static final QueueSettings SETTINGS =
      QueueSettings.DEFAULTS.withDeliveriesMax(3).withLeaseMillis(600_000);

  private final Set<String> processed = new HashSet<>();
  private final long deadlineNanos = System.nanoTime() + 2 * Clients.TIMEOUT.toNanos();
  private String queue;
  private int crashes;

  @AfterAll
  static void close() {
    CLIENTS.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"implicit", "explicit"})
  void kafkaShareGroup(String mode) throws Exception {
    queue = mode;
    String servers = CLUSTER.addresses("kafka");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.createTopics(List.of(new NewTopic(queue, PARTITIONS, (short) 1))).all().get();
      var configs =
          List.of(
              set("share.auto.offset.reset", "earliest"), set("share.delivery.count.limit", "3"));
      var group = new ConfigResource(ConfigResource.Type.GROUP, queue);
      admin.incrementalAlterConfigs(Map.of(group, configs)).all().get();
    }
    fill();
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", servers,
            "group.id", queue,
            "share.acknowledgement.mode", mode,
            "fetch.max.wait.ms", POLL_MILLIS);
    while (isRunning()) {
      try (var consumer =
          new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(List.of(queue));
        for (boolean alive = true; alive && isRunning(); ) {
          for (var record : consumer.poll(Duration.ofMillis(POLL_MILLIS))) {
            alive = alive && handle(record.value());
            if (alive && mode.equals("explicit")) {
              consumer.acknowledge(record, AcknowledgeType.ACCEPT);
            }
          }
          if (alive) {
            consumer.commitSync();
          }
        }
      }
    }
    expectOneDeadLetter();
  }

  @Test
  void amqp() throws Exception {
    create("amqp");
    while (isRunning()) {
      BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();
      try (Channel channel = CLIENTS.channel()) {
        channel.basicQos(100);
        channel.basicConsume(queue, false, (_, each) -> inbox.add(each), _ -> {});
        while (isRunning()) {
          var next = inbox.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
          if (next != null) {
            if (!handle(new String(next.getBody(), UTF_8))) {
              break;
            }
            channel.basicAck(next.getEnvelope().getDeliveryTag(), false);
          }
        }
      }
    }
    expectOneDeadLetter();
  }

  @Test
  void stomp() throws Exception {
    create("stomp");
    String[] address = CLUSTER.address("stomp", 1).split(":", -1);
    while (isRunning()) {
      try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
        write(socket, "CONNECT accept-version:1.2");
        write(socket, "SUBSCRIBE id:0 ack:client-individual destination:/amq/queue/stomp");
        while (isRunning()) {
          List<String> frame = read(socket);
          if (frame.contains("MESSAGE")) {
            if (!handle(frame.getLast())) {
              break;
            }
            String ack = frame.stream().filter(each -> each.startsWith("ack:")).findAny().get();
            write(socket, "ACK " + ack.replaceFirst("ack", "id"));
          }
        }
        write(socket, "DISCONNECT");
      }
    }
    expectOneDeadLetter();
  }

  @Test
  void mqttSharedSubscription() throws Exception {
    MqttClient first = CLIENTS.newMqttClient("keeper", false, null);
    first.subscribe("$share/workers/jobs", 1);
    first.disconnect();
    queue =
        CLIENTS.admin().queues().listDefinitions().stream()
            .map(each -> each.name())
            .filter(name -> name.startsWith("mqtt.share."))
            .findAny()
            .orElseThrow();
    CLIENTS.admin().queues().alter(queue, SETTINGS.withDeadLetters(DeadLetterPolicy.KEEP));
    MqttClient publisher = CLIENTS.newMqttClient("publisher", true, null);
    for (String value : values()) {
      publisher.publish("jobs", value.getBytes(UTF_8), 1, false);
    }
    Clients.disconnect(publisher);
    while (isRunning()) {
      Inbox inbox = new Inbox(new LinkedBlockingQueue<>());
      MqttClient client = CLIENTS.newMqttClient("worker-" + crashes, true, inbox);
      client.setManualAcks(true);
      client.subscribe("$share/workers/jobs", 1);
      while (isRunning()) {
        MqttMessage next = inbox.messages.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (next != null) {
          if (!handle(new String(next.getPayload(), UTF_8))) {
            break;
          }
          client.messageArrivedComplete(next.getId(), 1);
        }
      }
      client.disconnect();
    }
    expectOneDeadLetter();
  }

  private record Inbox(BlockingQueue<MqttMessage> messages) implements MqttCallback {
    @Override
    public void messageArrived(String topic, MqttMessage message) {
      messages.add(message);
    }

    @Override
    public void connectionLost(Throwable cause) {}

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {}
  }

  /** The whole batch becomes visible again, as after a failed invocation of a function. */
  @Test
  void sqsBatches() throws Exception {
    create("sqs");
    String url = CLIENTS.sqs().getQueueUrl(get -> get.queueName(queue)).queueUrl();
    while (isRunning()) {
      var batch =
          CLIENTS.sqs().receiveMessage(get -> get.queueUrl(url).maxNumberOfMessages(10)).messages();
      boolean succeeds = handleAll(batch.stream().map(each -> each.body()).toList());
      for (var each : batch) {
        if (succeeds) {
          CLIENTS.sqs().deleteMessage(it -> it.queueUrl(url).receiptHandle(each.receiptHandle()));
        } else {
          CLIENTS
              .sqs()
              .changeMessageVisibility(
                  it -> it.queueUrl(url).receiptHandle(each.receiptHandle()).visibilityTimeout(0));
        }
      }
    }
    expectOneDeadLetter();
  }

  @Test
  void httpBatches() throws Exception {
    create("http");
    while (isRunning()) {
      JsonNode batch = post("receive?limit=100&waitMillis=" + POLL_MILLIS, "").get("records");
      String action = handleAll(batch.findValuesAsText("value")) ? "ack" : "nack";
      for (JsonNode receipt : batch.findValues("receipt")) {
        post(
            "settle",
            "{\"settlements\":[{\"receipt\":%s,\"action\":\"%s\"}]}".formatted(receipt, action));
      }
    }
    expectOneDeadLetter();
  }

  @Test
  void nativeBatches() throws Exception {
    create("native");
    try (QueueConsumer consumer = QueueConsumer.open(CLIENTS.config(), queue)) {
      while (isRunning()) {
        List<QueueRecord> batch = consumer.poll(Duration.ofMillis(POLL_MILLIS));
        boolean succeeds =
            handleAll(batch.stream().map(each -> new String(each.value(), UTF_8)).toList());
        batch.stream()
            .map(each -> succeeds ? each.ack() : each.nack())
            .toList()
            .forEach(settled -> settled.join());
      }
    }
    expectOneDeadLetter();
  }

  private void create(String name) throws Exception {
    queue = name;
    CLIENTS
        .admin()
        .queues()
        .create(NewQueue.named(name).withPartitions(PARTITIONS).withSettings(SETTINGS));
    fill();
  }

  private void fill() throws Exception {
    assertThat(CLIENTS.admin().describeTopic(queue).partitions())
        .map(PartitionDescription::raftGroup)
        .doesNotHaveDuplicates();
    try (var producer = CLIENTS.newKafkaProducer(Map.of())) {
      List<String> values = values();
      for (int i = 0; i < values.size(); i++) {
        byte[] value = values.get(i).getBytes(UTF_8);
        producer.send(new ProducerRecord<>(queue, i % PARTITIONS, null, value)).get();
      }
    }
  }

  private static List<String> values() {
    List<String> values = new ArrayList<>(GOOD);
    values.add(2, POISON);
    return values;
  }

  private boolean isRunning() {
    assertThat(deadlineNanos - System.nanoTime())
        .as("time left, with %s processed after %d crashes", processed, crashes)
        .isPositive();
    return crashes < 3 || processed.size() < GOOD.size();
  }

  /** Returns false if the consumer must crash. */
  private boolean handle(String value) {
    return handleAll(List.of(value));
  }

  private boolean handleAll(List<String> batch) {
    if (batch.contains(POISON)) {
      crashes++;
      return false;
    }
    processed.addAll(batch);
    return true;
  }

  private void expectOneDeadLetter() {
    assertThat(processed).containsExactlyInAnyOrderElementsOf(GOOD);
    assertThat(crashes).isEqualTo(3);
    Clients.eventually(() ->
        assertThat(
                CLIENTS.admin().queues().deadLetters(queue, QueuePosition.FIRST, 10).deadLetters())
            .map(each -> new String(each.record().value(), UTF_8))
            .containsExactly(POISON));
  }

  private JsonNode post(String action, String body) throws Exception {
    return CLIENTS.post(
        "/queues/" + queue + "/" + action, "application/json", body.getBytes(UTF_8));
  }

  private static AlterConfigOp set(String key, String value) {
    return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
  }

  /** Spaces separate the command and the headers. */
  private static void write(Socket socket, String head) throws IOException {
    socket.getOutputStream().write((head.replace(' ', '\n') + "\n\n\0").getBytes(UTF_8));
  }

  /** Returns the lines of the next frame. */
  private static List<String> read(Socket socket) throws IOException {
    socket.setSoTimeout((int) Clients.TIMEOUT.toMillis());
    var frame = new ByteArrayOutputStream();
    var in = socket.getInputStream();
    for (int next = in.read(); next > 0; next = in.read()) {
      frame.write(next);
    }
    return frame.toString(UTF_8).lines().toList();
  }
}
