package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConnectionAdmin;
import dev.funes.client.ConnectionInfo;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AdminClient;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients connect to node 2. The operator lists and closes their connections through node 1. */
@Tag("cluster")
class ClientConnectionsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .withListener("kafka")
          .withListener("amqp")
          .withListener("mqtt")
          .withListener("stomp")
          .withListener("aws")
          .withListener("http");

  private static Admin admin;
  private static ConnectionAdmin connections;

  @BeforeAll
  static void connect() {
    CLUSTER.awaitPreferredLeaders();
    admin = Admin.open(ClientConfig.builder().servers(CLUSTER.address(1)).build());
    connections = admin.clientConnections();
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @Test
  void closingAnAmqpConnectionRequeuesItsUnacknowledgedMessage() throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri("amqp://" + CLUSTER.address("amqp", 2));
    factory.setAutomaticRecoveryEnabled(false);
    Connection stuck = factory.newConnection("Stuck\n" + "x".repeat(300));
    try (Connection other = factory.newConnection()) {
      Channel channel = stuck.createChannel();
      channel.queueDeclare("jobs", true, false, false, null);
      channel.basicPublish("", "jobs", null, new byte[1]);
      await().atMost(WAIT).until(() -> channel.basicGet("jobs", false) != null);

      ConnectionInfo closed = close("STUCK", "amqp");

      assertThat(closed.name()).startsWith("Stuck?x").hasSize(200);
      assertThat(closed.software()).startsWith("RabbitMQ ");
      await().atMost(WAIT).until(() -> !stuck.isOpen());
      Channel next = other.createChannel();
      await().atMost(WAIT).until(() -> next.basicGet("jobs", true) != null);
    }
  }

  @Test
  void closingAnMqttConnectionPublishesItsWill() throws Exception {
    String url = "tcp://" + CLUSTER.address("mqtt", 2);
    try (MqttClient sensor = new MqttClient(url, "sensor-17", null);
        MqttClient watcher = new MqttClient(url, "watcher", null)) {
      CompletableFuture<String> will = new CompletableFuture<>();
      watcher.connect();
      watcher.subscribe("gone", (_, message) -> will.complete(message.toString()));
      MqttConnectOptions options = new MqttConnectOptions();
      options.setWill("gone", "17".getBytes(UTF_8), 1, false);
      sensor.connect(options);

      assertThat(close("sensor", "mqtt").name()).isEqualTo("sensor-17");

      assertThat(will).succeedsWithin(WAIT).isEqualTo("17");
      await().atMost(WAIT).ignoreExceptions().untilAsserted(sensor::close);
      watcher.disconnect();
    }
  }

  @Test
  void aKafkaClientConnectsAgain() throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", CLUSTER.address("kafka", 2), "client.id", "billing");
    try (AdminClient kafka = AdminClient.create(config)) {
      kafka.listTopics().names().get();
      List<ConnectionInfo> before = connections.list("billing", "kafka", 0).connections();
      assertThat(before).anyMatch(each -> each.software().startsWith("apache-kafka-java "));

      before.forEach(each -> connections.close(each.id()));

      await()
          .atMost(WAIT)
          .untilAsserted(() -> {
            kafka.listTopics().names().get();
            assertThat(connections.list("billing", "kafka", 0).connections()).isNotEmpty();
          });
    }
  }

  @Test
  void aGrpcClientConnectsAgainAndTheConnectionsOfNodesAreHidden() {
    try (Admin client = Admin.open(ClientConfig.builder().servers(CLUSTER.address(2)).build())) {
      client.clientConnections().list();

      ConnectionInfo closed = close("", "grpc");

      assertThat(closed.software()).startsWith("grpc-java");
      assertThat(client.clientConnections().list("", "grpc", 0).connections())
          .hasSize(2)
          .noneMatch(each -> each.id().equals(closed.id()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stomp", "http", "aws"})
  void theSocketOfATextProtocolIsClosed(String protocol) throws IOException {
    try (Socket socket = open(protocol, 2)) {
      assertThat(close("probe", protocol).address())
          .isEqualTo("127.0.0.1:" + socket.getLocalPort());
      assertThat(socket.getInputStream().readAllBytes())
          .as("the rest of the response")
          .isNotEmpty();
    }
  }

  @Test
  void aListSpansPagesAndNodesAndForgetsClientsThatLeave() throws IOException {
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 1_020; i++) {
        sockets.add(open("stomp", 1 + i / 505));
      }
      assertThat(connections.list("", "stomp", 0).connections())
          .extracting(ConnectionInfo::address)
          .isEqualTo(sockets.stream().map(each -> "127.0.0.1:" + each.getLocalPort()).toList());
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
    await().atMost(WAIT).until(() -> connections.list("", "stomp", 0).connections().isEmpty());
  }

  /** Closes the only match on node 2. */
  private static ConnectionInfo close(String search, String protocol) {
    List<ConnectionInfo> found = connections.list(search, protocol, 2).connections();
    assertThat(found).hasSize(1);
    ConnectionInfo closed = connections.close(found.getFirst().id()).orElseThrow();
    assertThat(connections.close(closed.id())).isEmpty();
    return closed;
  }

  /** Sends one request, and waits for the first byte of its response. */
  private static Socket open(String protocol, int node) throws IOException {
    String headers = " HTTP/1.1\r\nHost: localhost\r\nUser-Agent: probe\r\n\r\n";
    String request =
        switch (protocol) {
          case "stomp" -> "CONNECT\naccept-version:1.2\nclient-id:probe\n\n\0";
          case "http" -> "GET /api/v1/topics" + headers;
          default -> "GET /?Action=ListQueues&Version=2012-11-05" + headers;
        };
    URI address = URI.create("tcp://" + CLUSTER.address(protocol, node));
    Socket socket = new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    assertThat(socket.getInputStream().read()).isPositive();
    return socket;
  }
}
