package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.ConnectionFactory;
import dev.funes.cluster.TopicConfigs;
import dev.funes.server.testing.FunesCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a production cluster rejects, and a development cluster accepts. */
@Tag("cluster")
final class ProductionChecksTest {
  private static final String MIN_REPLICAS = "min.insync.replicas";

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(2)
          .withReplicationFactor(1)
          .withProductionChecks()
          .withListener("amqp")
          .withListener("stomp")
          .withListener("mqtt")
          .withListener("http")
          .withListener("kafka");

  @RegisterExtension
  static final FunesCluster DEVELOPMENT =
      FunesCluster.ofNodes(1).withListener("amqp").withListener("kafka");

  @Test
  void everyProtocolConnectsToAVirtualHostOnlyWhileItExists() throws Exception {
    assertRejected("prod");

    assertThat(http("PUT", "vhosts/prod", "{}")).startsWith("201");
    amqp(CLUSTER, "prod");
    amqp10("prod");
    mqtt("prod:guest");
    assertThat(stomp("prod")).isEqualTo("CONNECTED");
    assertThat(http("PUT", "queues/prod/orders", "{\"durable\": true}")).startsWith("201");

    assertThat(http("DELETE", "vhosts/prod", "")).startsWith("204");
    assertRejected("prod");
  }

  @Test
  void addressesDoNotCountAsVirtualHosts() throws Exception {
    assertThat(List.of("", "/", "localhost", "127.0.0.1", "mq.example.com"))
        .allSatisfy(host -> assertThat(stomp(host)).isEqualTo("CONNECTED"));
    mqtt("00:1b:44:11:3a:b7");
  }

  @Test
  void stompDoesNotTakeAMisspelledVirtualHostForAnAddress() throws Exception {
    assertThat(http("PUT", "vhosts/shop.eu", "{}")).startsWith("201");

    assertThat(stomp("shop.eu")).isEqualTo("CONNECTED");
    assertThat(List.of("shpo.eu", "shop.e", "Shop.eu", "shop:eu"))
        .allSatisfy(host -> assertThat(stomp(host)).isEqualTo("ERROR"));
    assertThat(stomp("mq.shop.eu")).isEqualTo("CONNECTED");
  }

  /** The responses are those of RabbitMQ 4.2. */
  @ParameterizedTest
  @CsvSource({
    "PUT, queues/prdo/q, 404, vhost_not_found",
    "PUT, exchanges/prdo/e, 404, vhost_not_found",
    "PUT, policies/prdo/p, 404, vhost_not_found",
    "POST, exchanges/prdo/amq.default/publish, 404, vhost_not_found",
    "POST, definitions/prdo, 404, vhost_not_found",
    "GET, queues/prdo, 404, Object Not Found",
    "GET, bindings/prdo, 404, Object Not Found",
    "GET, definitions/prdo, 400, vhost_not_found",
    "PUT, permissions/prdo/guest, 400, vhost_or_user_not_found"
  })
  void theManagementApiRejectsAnUnknownVirtualHost(
      String method, String path, String status, String reason) throws Exception {
    assertThat(http(method, path, method.equals("GET") ? "" : "{}"))
        .startsWith(status)
        .contains(reason);
  }

  @Test
  void aTopicCannotAskForMoreReplicasThanTheClusterGives() throws Exception {
    try (Admin admin = kafka(CLUSTER)) {
      assertThatThrownBy(() -> create(admin, new NewTopic("pay", 1, (short) 2)))
          .hasCauseExactlyInstanceOf(InvalidReplicationFactorException.class);
      assertThatThrownBy(() -> create(admin, new NewTopic("pay", Map.of(0, List.of(1, 2)))))
          .hasCauseExactlyInstanceOf(InvalidReplicaAssignmentException.class);
      NewTopic topic = new NewTopic("pay", Optional.of(1), Optional.empty());
      assertThatThrownBy(() -> create(admin, topic.configs(Map.of(MIN_REPLICAS, "2"))))
          .hasCauseExactlyInstanceOf(InvalidConfigurationException.class)
          .hasMessageContaining("min.insync.replicas must be at most 1, was 2");

      create(admin, topic.configs(Map.of(MIN_REPLICAS, "1")));
      create(admin, new NewTopic("exact", 1, (short) 1));
      assertThatThrownBy(() -> setMinReplicas(admin, "pay", "2"))
          .hasCauseExactlyInstanceOf(InvalidConfigurationException.class);
    }
  }

  @Test
  void aTopicMayRepeatTheMinimumThatItHas() throws Exception {
    CLUSTER
        .nodes()
        .forEach(node ->
            node.replica()
                .metadata()
                .createTopic(
                    "old", 1, TopicConfigs.DEFAULT_SETTINGS, Map.of(MIN_REPLICAS, "2"), false)
                .join());

    try (Admin admin = kafka(CLUSTER)) {
      setMinReplicas(admin, "old", "2");
    }
  }

  @Test
  void aDevelopmentClusterAcceptsBoth() throws Exception {
    amqp(DEVELOPMENT, "prdo");
    try (Admin admin = kafka(DEVELOPMENT)) {
      create(admin, new NewTopic("pay", 1, (short) 3).configs(Map.of(MIN_REPLICAS, "2")));
    }
  }

  private static void assertRejected(String host) throws IOException {
    assertThatThrownBy(() -> amqp(CLUSTER, host))
        .cause()
        .hasMessageContaining(
            "reply-code=530, reply-text=NOT_ALLOWED - vhost " + host + " not found");
    assertThatThrownBy(() -> amqp10(host)).hasMessageContaining("amqp:not-found");
    assertThatThrownBy(() -> mqtt(host + ":guest"))
        .isInstanceOfSatisfying(
            MqttException.class,
            e ->
                assertThat(e.getReasonCode())
                    .isEqualTo(MqttException.REASON_CODE_FAILED_AUTHENTICATION));
    assertThat(stomp(host)).isEqualTo("ERROR");
  }

  private static void amqp(FunesCluster cluster, String host) throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri("amqp://" + cluster.address("amqp", cluster.nodes().size()) + "/" + host);
    factory.newConnection().close();
  }

  private static void amqp10(String host) throws Exception {
    String uri = "amqp://" + CLUSTER.address("amqp", 1) + "?amqp.vhost=vhost:" + host;
    try (var connection = new JmsConnectionFactory(uri).createConnection("guest", "guest")) {
      connection.start();
    }
  }

  private static void mqtt(String user) throws MqttException {
    try (var client = new MqttClient("tcp://" + CLUSTER.address("mqtt", 1), "pump", null)) {
      var options = new MqttConnectOptions();
      options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
      options.setUserName(user);
      options.setPassword("guest".toCharArray());
      client.connect(options);
      client.publish("a", new byte[1], 1, false);
      client.disconnect();
    }
  }

  /** Returns the command of the response. */
  private static String stomp(String host) throws IOException {
    URI address = URI.create("tcp://" + CLUSTER.address("stomp", 1));
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket.setSoTimeout(60_000);
      String frame = "CONNECT\naccept-version:1.2\nhost:" + host + "\n\n\0";
      socket.getOutputStream().write(frame.getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
  }

  /** Returns the status and the body. */
  private static String http(String method, String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + CLUSTER.address("http", 1) + "/api/" + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    try (HttpClient client = HttpClient.newHttpClient()) {
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  private static Admin kafka(FunesCluster cluster) {
    return Admin.create(Map.of("bootstrap.servers", cluster.addresses("kafka")));
  }

  private static void create(Admin admin, NewTopic topic) throws Exception {
    admin.createTopics(List.of(topic)).all().get();
  }

  private static void setMinReplicas(Admin admin, String topic, String value) throws Exception {
    var set = new AlterConfigOp(new ConfigEntry(MIN_REPLICAS, value), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(set)))
        .all()
        .get();
  }
}
