package dev.funes.http.peer;

import static dev.funes.http.peer.Endpoint.JSON;
import static dev.funes.http.peer.Endpoint.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A virtual host of RabbitMQ with a user, policies, and waiting messages of every kind. */
final class ShopFixture {
  static final String PASSWORD = "the shop's password";
  static final List<String> QUEUES =
      List.of("orders", "failed", "audit", "alerts", "limited", "unrouted", "café / ü 1");

  private static final String DEFINITIONS =
      """
      {"exchanges": [
        {"name": "shop", "type": "topic", "durable": true},
        {"name": "shop.failed", "type": "topic", "durable": true},
        {"name": "shop.retry", "type": "topic", "durable": true},
        {"name": "shop.copies", "type": "headers", "durable": true, "internal": true},
        {"name": "shop.unrouted", "type": "fanout", "durable": true}],
       "queues": [
        {"name": "orders", "durable": true, "arguments": {"x-queue-type": "quorum"}},
        {"name": "failed", "durable": true, "arguments": {"x-dead-letter-exchange": "shop.retry"}},
        {"name": "audit", "durable": true, "arguments": {"x-queue-mode": "lazy"}},
        {"name": "alerts", "durable": true, "arguments": {"x-max-priority": 9}},
        {"name": "limited", "durable": true, "arguments": {"x-queue-type": "quorum"}},
        {"name": "unrouted", "durable": true, "arguments": {"x-single-active-consumer": true}},
        {"name": "café / ü 1", "durable": true, "arguments": {"x-message-ttl": 3600000}}],
       "bindings": [
        {"source": "shop", "destination": "orders", "destination_type": "queue", "routing_key": "order.*"},
        {"source": "shop", "destination": "alerts", "destination_type": "queue", "routing_key": "alert.#"},
        {"source": "shop", "destination": "shop.copies", "destination_type": "exchange", "routing_key": "order.#"},
        {"source": "shop.copies", "destination": "audit", "destination_type": "queue", "routing_key": "",
         "arguments": {"x-match": "any", "int": 7}},
        {"source": "shop.failed", "destination": "failed", "destination_type": "queue", "routing_key": "order.*"},
        {"source": "shop.retry", "destination": "orders", "destination_type": "queue", "routing_key": "order.*"},
        {"source": "shop.unrouted", "destination": "unrouted", "destination_type": "queue", "routing_key": ""}],
       "policies": [
        {"name": "orders", "pattern": "^orders$", "apply-to": "quorum_queues", "priority": 1,
         "definition": {"dead-letter-exchange": "shop.failed", "delivery-limit": 5}},
        {"name": "limited", "pattern": "^limited", "apply-to": "queues", "priority": 1,
         "definition": {"max-length": 2, "overflow": "reject-publish"}},
        {"name": "unrouted", "pattern": "^shop$", "apply-to": "exchanges", "priority": 0,
         "definition": {"alternate-exchange": "shop.unrouted"}}]}
      """;

  private ShopFixture() {}

  static void declare(Endpoint rabbit, String virtualHost, String user) throws Exception {
    rabbit.call("PUT", "vhosts/" + virtualHost, null);
    rabbit.call("PUT", "users/" + user, Map.of("password", PASSWORD, "tags", ""));
    rabbit.call(
        "PUT",
        "permissions/" + virtualHost + "/" + user,
        Map.of("configure", ".*", "write", ".*", "read", ".*"));
    rabbit.call("POST", "definitions/" + virtualHost, JSON.readTree(DEFINITIONS));
    rabbit.call(
        "PUT",
        "operator-policies/" + virtualHost + "/cap",
        Map.of("pattern", ".*", "apply-to", "queues", "definition", Map.of("max-length", 100_000)));
  }

  static void publish(Channel channel) throws Exception {
    channel.confirmSelect();
    for (int i = 0; i < 5; i++) {
      send(channel, "shop", "order.new", everything().build(), "order " + i);
    }
    var copied = Map.<String, Object>of("CC", List.of("alert.cc"), "BCC", List.of("alert.bcc"));
    send(channel, "shop", "order.copied", properties().headers(copied).build(), "copied");
    send(channel, "", "audit", properties().headers(Map.of("CC", List.of("alerts"))).build(), "cc");
    send(channel, "shop", "nowhere", null, "");
    for (int priority : List.of(1, 9, 0, 5, 9)) {
      send(channel, "shop", "alert", properties().priority(priority).build(), "p" + priority);
    }
    for (int i = 0; i < 2_500; i++) { // More than a shovel prefetches.
      send(channel, "", "audit", null, "entry " + i);
    }
    byte[] large = new byte[5 << 20];
    new Random(1).nextBytes(large);
    channel.basicPublish("", "café / ü 1", null, large);
    for (int i = 0; i < 3; i++) { // A quorum queue takes one more than its limit.
      send(channel, "", "limited", null, "limited " + i);
    }
    channel.waitForConfirmsOrDie(PATIENCE.toMillis());

    channel.basicReject(channel.basicGet("limited", false).getEnvelope().getDeliveryTag(), true);
    for (int i = 0; i < 2; i++) {
      channel.basicReject(channel.basicGet("orders", false).getEnvelope().getDeliveryTag(), false);
    }
    await().atMost(PATIENCE).until(() -> channel.messageCount("failed") == 2);
  }

  private static void send(
      Channel channel, String exchange, String key, BasicProperties properties, String body)
      throws Exception {
    channel.basicPublish(exchange, key, properties, body.getBytes(UTF_8));
  }

  private static BasicProperties.Builder properties() {
    return new BasicProperties.Builder();
  }

  /** Has every property, and a header of every type. */
  private static BasicProperties.Builder everything() {
    Date time = Date.from(Instant.ofEpochSecond(1_700_000_000));
    Map<String, Object> headers = new HashMap<>();
    headers.put("text", "grüße");
    headers.put("empty", "");
    headers.put("bytes", new byte[] {0, -1, 2});
    headers.put("boolean", true);
    headers.put("byte", (byte) -3);
    headers.put("short", (short) 300);
    headers.put("int", 7);
    headers.put("long", Long.MIN_VALUE);
    headers.put("float", 1.5f);
    headers.put("double", -0.1);
    headers.put("decimal", new BigDecimal("12.50"));
    headers.put("timestamp", time);
    headers.put("void", null);
    headers.put("array", List.of(1, "two", List.of(3L)));
    headers.put("table", Map.of("inner", Map.of("bytes", new byte[] {1})));
    headers.put("content-type", "a header");
    headers.put("x-delay", 3_600_000);
    headers.put("x-shovelled", List.of(Map.of("shovel-name", "earlier", "src-queue", "old")));
    return properties()
        .headers(headers)
        .contentType("application/json")
        .contentEncoding("gzip")
        .deliveryMode(2)
        .priority(3)
        .correlationId("correlation")
        .replyTo("replies")
        .expiration("3600000")
        .messageId("message")
        .timestamp(time)
        .type("type")
        .userId("guest")
        .appId("app")
        .clusterId("cluster");
  }
}
