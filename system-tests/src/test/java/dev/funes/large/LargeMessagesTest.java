package dev.funes.large;

import static dev.funes.large.Payloads.MIB;
import static dev.funes.large.Payloads.digest;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.record.RecordBatch;
import dev.funes.server.testing.FunesCluster;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages of 16 MiB with default settings. Some of them pass through a node that forwards. */
@Tag("slow")
@Timeout(300)
class LargeMessagesTest {
  private static final int SIZE = 16 * MIB;
  private static final byte[] BODY = Payloads.of(SIZE);

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(2)
          .withReplicationFactor(1)
          .withListener("amqp")
          .withListener("mqtt")
          .withListener("stomp");

  private final List<AutoCloseable> clients = new ArrayList<>();
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable client : clients) {
      client.close();
    }
  }

  @Test
  void anAmqpMessageIsCommittedRejectedAndDeadLettered() throws Exception {
    Channel channel = amqp(1);
    channel.queueDeclare("dead", true, false, false, null);
    Map<String, Object> forward =
        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead");
    channel.queueDeclare("work", true, false, false, forward);
    channel.txSelect();
    channel.basicPublish("", "work", null, BODY);
    channel.txCommit();

    Channel other = amqp(2);
    var first = other.basicGet("work", false);
    assertThat(digest(first.getBody())).isEqualTo(digest(BODY));
    other.basicReject(first.getEnvelope().getDeliveryTag(), false);

    consume(other, "dead");
    assertThat(received.take()).isEqualTo(digest(BODY));
  }

  @Test
  void manyAmqpPublishersAndConsumersAreSlowedButNotDisconnected() throws Exception {
    amqp(1).queueDeclare("busy", true, false, false, null);
    List<Callable<Boolean>> publishers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      Channel channel = amqp(1);
      channel.confirmSelect();
      publishers.add(() -> {
        channel.basicPublish("", "busy", null, BODY);
        return channel.waitForConfirms();
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var confirmed : threads.invokeAll(publishers)) {
        assertThat(confirmed.get()).isTrue();
      }
    }

    for (int i = 0; i < 12; i++) {
      consume(amqp(2), "busy");
    }
    for (int i = 0; i < 12; i++) {
      assertThat(received.take()).isEqualTo(digest(BODY));
    }
  }

  @Test
  void anExclusiveQueueGetsALargeMessage() throws Exception {
    Channel channel = amqp(1);
    String queue = channel.queueDeclare().getQueue();
    consume(channel, queue);

    amqp(2).basicPublish("", queue, null, BODY);

    assertThat(received.take()).isEqualTo(digest(BODY));
  }

  @Test
  void anAmqpMessageAboveTheLimitClosesOnlyItsChannel() throws Exception {
    Channel channel = amqp(1);
    channel.confirmSelect();

    assertThatThrownBy(
            () -> {
              channel.basicPublish("", "any", null, new byte[RecordBatch.BYTES_MAX + 1]);
              channel.waitForConfirms();
            })
        .hasMessageContaining("max size " + RecordBatch.BYTES_MAX);
    assertThat(channel.getConnection().isOpen()).isTrue();
  }

  @Test
  void mqttSubscribersGetMessagesOfEachQosOverTcpAndWebSocket() throws Exception {
    for (String scheme : List.of("tcp", "ws")) {
      mqtt(scheme, 1).subscribe("big", 2, (_, each) -> received.add(digest(each.getPayload())));
    }

    for (int qos = 0; qos <= 2; qos++) {
      for (int node = 1; node <= 2; node++) {
        mqtt(node == 1 ? "ws" : "tcp", node).publish("big", BODY, qos, false);
        assertThat(List.of(received.take(), received.take())).containsOnly(digest(BODY));
      }
    }
  }

  /** Together they would exceed the listener's memory if each had a copy of its own. */
  @Test
  void manyStompSubscribersShareAMessageWhileTheyDoNotRead() throws Exception {
    List<Stomp> subscribers = IntStream.range(0, 20).mapToObj(_ -> stomp(1)).toList();
    for (Stomp each : subscribers) {
      each.send("SUBSCRIBE\nid:1\ndestination:/topic/wide\nreceipt:1", new byte[0]);
      assertThat(each.head()).startsWith("RECEIPT");
    }

    Stomp sender = stomp(2);
    sender.send("SEND\ndestination:/topic/wide\ncontent-length:" + SIZE, BODY);
    sender.send(
        "SEND\ndestination:/topic/wide\nreceipt:1", "x".repeat(5 * MIB).getBytes(ISO_8859_1));
    assertThat(sender.head()).startsWith("RECEIPT");

    for (Stomp each : subscribers) {
      assertThat(each.head()).contains("content-length:" + SIZE);
      assertThat(digest(each.in.readNBytes(SIZE))).isEqualTo(digest(BODY));
      assertThat(each.head()).startsWith("MESSAGE").contains("content-length:" + 5 * MIB);
    }
  }

  @Test
  void aRetainedMessageReachesLaterSubscribers() throws Exception {
    mqtt("tcp", 1).publish("kept", BODY, 1, true);

    for (int node = 1; node <= 2; node++) {
      mqtt("tcp", node).subscribe("kept", 1, (_, each) -> received.add(digest(each.getPayload())));
      assertThat(received.take()).isEqualTo(digest(BODY));
    }
  }

  private Channel amqp(int node) throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri("amqp://" + CLUSTER.address("amqp", node));
    factory.setAutomaticRecoveryEnabled(false);
    Connection connection = factory.newConnection();
    clients.add(connection); // Closing throws if the node has closed it.
    return connection.createChannel();
  }

  private void consume(Channel channel, String queue) throws IOException {
    channel.basicConsume(queue, true, (_, each) -> received.add(digest(each.getBody())), _ -> {});
  }

  private MqttClient mqtt(String scheme, int node) throws Exception {
    String uri = scheme + "://" + CLUSTER.address("mqtt", node) + (scheme.equals("ws") ? "/" : "");
    var client = new MqttClient(uri, "c" + System.nanoTime(), new MemoryPersistence());
    client.connect();
    clients.add(() -> client.disconnectForcibly(0, 1, false));
    return client;
  }

  private Stomp stomp(int node) {
    try {
      URI address = URI.create("tcp://" + CLUSTER.address("stomp", node));
      Socket socket = new Socket(address.getHost(), address.getPort());
      clients.add(socket);
      socket.setSoTimeout(120_000);
      Stomp client = new Stomp(socket, new BufferedInputStream(socket.getInputStream()));
      client.send("CONNECT\naccept-version:1.2\nhost:/", new byte[0]);
      assertThat(client.head()).startsWith("CONNECTED");
      return client;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private record Stomp(Socket socket, InputStream in) {
    void send(String head, byte[] body) throws IOException {
      socket.getOutputStream().write((head + "\n\n").getBytes(ISO_8859_1));
      socket.getOutputStream().write(body);
      socket.getOutputStream().write(0);
    }

    /** Reads the command and headers of the next frame. */
    String head() throws IOException {
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\n\n") < 0) {
        int next = in.read();
        assertThat(next).as("the byte after %s", head).isNotNegative();
        if (next != 0) {
          head.append((char) next);
        }
      }
      return head.toString();
    }
  }
}
