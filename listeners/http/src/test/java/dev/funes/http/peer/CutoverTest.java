package dev.funes.http.peer;

import static dev.funes.http.peer.Endpoint.JSON;
import static dev.funes.http.peer.Endpoint.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Follows docs/operations/migration-rabbitmq.md with RabbitMQ's own shovel. A second virtual host
 * with the same content stays in RabbitMQ, and shows what consumers would have received there.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "amqp.peer", matches = ".+")
@EnabledIfSystemProperty(named = "management.peer", matches = ".+")
class CutoverTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity().withListener("amqp");

  private static final String MOVER_PASSWORD = "the-password-of-the-mover";
  private static Admin admin;

  private final Endpoint rabbit = Endpoint.peer();
  private final String moved = "cutover-" + Long.toHexString(System.nanoTime());
  private final String staying = moved + "-staying";
  private final List<Connection> connections = new ArrayList<>();

  @BeforeAll
  static void createMover() {
    admin =
        Admin.open(
            ClientConfig.builder()
                .servers(CLUSTER.addresses())
                .tls(CLUSTER.caFile())
                .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"))
                .build());
    admin.security().createUser("mover", MOVER_PASSWORD);
    admin
        .security()
        .addRules(
            List.of(
                AccessRule.allow("mover", Operation.ALTER, ResourceType.CLUSTER, "*"),
                AccessRule.allow("mover", Operation.WRITE, ResourceType.TOPIC, "*")));
  }

  @AfterAll
  static void closeAdmin() {
    admin.close();
  }

  @AfterEach
  void deleteVirtualHosts() throws Exception {
    connections.forEach(Connection::abort);
    rabbit.send("DELETE", "vhosts/" + moved, null);
    rabbit.send("DELETE", "vhosts/" + staying, null);
    rabbit.send("DELETE", "users/" + moved, null);
  }

  @Test
  void consumersGetFromFunesWhatTheyWouldHaveGotFromRabbitMq() throws Exception {
    Channel source = fill(moved);
    Channel expected = fill(staying);
    applyDefinitions();

    for (String queue : ShopFixture.QUEUES) {
      startShovel(queue, Map.of());
    }
    awaitEmpty(source);

    Channel actual = open(application());
    for (Channel channel : List.of(expected, actual)) {
      channel.confirmSelect();
      channel.basicPublish("shop", "unknown", null, new byte[1]); // A policy routes it.
      channel.basicPublish(
          "shop",
          "order.late",
          new BasicProperties.Builder().headers(Map.of("int", 7)).build(),
          new byte[1]);
      channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }
    for (String queue : ShopFixture.QUEUES) {
      assertThat(count(actual, queue)).as(queue).isEqualTo(count(expected, queue));
    }
    // A dead letter is routed by its original key, and continues its history.
    for (Channel channel : List.of(expected, actual)) {
      for (String queue : List.of("orders", "failed")) {
        String target = queue.equals("orders") ? "failed" : "orders";
        int before = count(channel, target);
        channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
        await().atMost(PATIENCE).until(() -> count(channel, target) == before + 1);
      }
    }
    for (String queue : ShopFixture.QUEUES) {
      assertThat(drain(actual, queue)).as(queue).isNotEmpty().isEqualTo(drain(expected, queue));
    }
  }

  @Test
  void messagesStayInRabbitMqIfFunesLacksTheirQueue() throws Exception {
    Channel source = fill(moved);
    int count = count(source, "orders");

    startShovel("orders", Map.of());

    await().atMost(PATIENCE).until(this::shovelState, "terminated"::equals);
    await()
        .atMost(PATIENCE)
        .until(
            () -> source.queueDeclarePassive("orders"),
            queue -> queue.getConsumerCount() == 0 && queue.getMessageCount() == count);
  }

  @Test
  void aStreamIsCopiedFromItsFirstMessage() throws Exception {
    ShopFixture.declare(rabbit, moved, moved);
    Channel source = open(rabbit.factory(moved));
    source.queueDeclare(
        "history", true, false, false, Map.of("x-queue-type", "stream", "x-max-age", "7D"));
    source.confirmSelect();
    for (byte i = 0; i < 3; i++) {
      source.basicPublish("", "history", null, new byte[] {i});
    }
    source.waitForConfirmsOrDie(PATIENCE.toMillis());
    applyDefinitions();
    Map<String, Object> first = Map.of("x-stream-offset", "first");

    startShovel("history", first);

    List<Integer> copied = new CopyOnWriteArrayList<>();
    open(application())
        .basicConsume(
            "history",
            true,
            first,
            (_, delivery) -> copied.add((int) delivery.getBody()[0]),
            (String _) -> {});
    await().atMost(PATIENCE).until(() -> copied, List.of(0, 1, 2)::equals);
  }

  private Channel fill(String virtualHost) throws Exception {
    ShopFixture.declare(rabbit, virtualHost, moved);
    Channel channel = open(rabbit.factory(virtualHost));
    ShopFixture.publish(channel);
    return channel;
  }

  /** Applies RabbitMQ's export, without what belongs to others. */
  private void applyDefinitions() throws Exception {
    ObjectNode export = (ObjectNode) rabbit.call("GET", "definitions", null);
    for (var section : export.properties()) {
      if (section.getValue() instanceof ArrayNode entries
          && !section.getKey().equals("global_parameters")) {
        entries.removeIf(
            entry -> !entry.path(entry.has("vhost") ? "vhost" : "name").asText().equals(moved));
      }
    }
    var plan = admin.definitions().plan("export.json", JSON.writeValueAsBytes(export), false);
    assertThat(plan.notes()).noneMatch(note -> note.contains("polic"));
    admin.definitions().apply(plan);
  }

  private void startShovel(String queue, Map<String, Object> consumerArguments) throws Exception {
    String funes =
        "amqps://mover:%s@%s/%s?cacertfile=%s&verify=verify_peer&server_name_indication=localhost"
            .formatted(
                MOVER_PASSWORD,
                CLUSTER.address("amqp", 1),
                moved,
                CLUSTER.caFile().toAbsolutePath());
    rabbit.call(
        "PUT",
        "parameters/shovel/%s/funes-cutover-%d".formatted(moved, ShopFixture.QUEUES.indexOf(queue)),
        Map.of(
            "value",
            Map.of(
                "src-uri",
                "amqp:///" + moved,
                "src-queue",
                queue,
                "src-consumer-args",
                consumerArguments,
                "src-predeclared",
                true,
                "dest-uri",
                funes,
                "dest-add-forward-headers",
                true,
                "ack-mode",
                "on-confirm",
                "reconnect-delay",
                0)));
  }

  /** The statistics lag, so they must also show the shovel as a consumer. */
  private void awaitEmpty(Channel source) {
    await()
        .atMost(PATIENCE.multipliedBy(2))
        .untilAsserted(() -> {
          for (JsonNode queue : rabbit.call("GET", "queues/" + moved, null)) {
            String name = queue.get("name").asText();
            assertThat(count(source, name)).as(name).isZero();
            assertThat(queue.path("consumers").asInt()).as(name).isOne();
            assertThat(queue.path("messages").asInt(-1)).as(name).isZero();
          }
        });
  }

  private String shovelState() throws Exception {
    return rabbit.call("GET", "shovels/" + moved, null).at("/0/state").asText();
  }

  /** Logs in to Funes with the user and password that the application had in RabbitMQ. */
  private ConnectionFactory application() throws Exception {
    ConnectionFactory factory = new Endpoint(CLUSTER.address("amqp", 1), "").factory(moved);
    var tls =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(CLUSTER.caFile().toFile());
    factory.useSslProtocol(((JdkSslContext) tls.build()).context());
    factory.setUsername(moved);
    factory.setPassword(ShopFixture.PASSWORD);
    return factory;
  }

  private Channel open(ConnectionFactory factory) throws Exception {
    connections.add(factory.newConnection());
    return connections.getLast().createChannel();
  }

  private static int count(Channel channel, String queue) throws Exception {
    return channel.queueDeclarePassive(queue).getMessageCount();
  }

  private static List<String> drain(Channel channel, String queue) throws Exception {
    int count = count(channel, queue);
    List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    channel.basicConsume(queue, true, (_, delivery) -> deliveries.add(delivery), _ -> {});
    await().atMost(PATIENCE).until(() -> deliveries.size() >= count);
    return deliveries.stream().map(CutoverTest::text).toList();
  }

  /**
   * The two virtual hosts were filled at different times, so the times of deaths differ. RabbitMQ
   * also continues the delivery count of a dead letter.
   */
  private static String text(Delivery delivery) {
    Map<String, Object> headers = delivery.getProperties().getHeaders();
    Set<String> ignored =
        headers != null && headers.containsKey("x-death")
            ? Set.of("time", "x-delivery-count")
            : Set.of();
    return "%d bytes with hash %d %s"
        .formatted(
            delivery.getBody().length,
            Arrays.hashCode(delivery.getBody()),
            MessageText.of(delivery.getEnvelope(), delivery.getProperties(), ignored::contains));
  }
}
