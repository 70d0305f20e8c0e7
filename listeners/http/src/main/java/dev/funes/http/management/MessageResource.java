package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.host.AccountRoles;
import dev.funes.gateway.AmqpMapping;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GetResult;
import dev.funes.gateway.JsonFields;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Publishes one message, or takes some from a queue. */
final class MessageResource {
  private static final int COUNT_MAX = 1_000;

  /** A response gets no further message once it has this size. */
  private static final int BYTES_MAX = 4 << 20;

  private MessageResource() {}

  static void addTo(ManagementRoutes routes) {
    routes.add(
        "POST",
        ExchangeResource.PATH + "/publish",
        call -> publish(call, call.exchange("exchange")));
    routes.add("POST", "exchanges/{vhost}//publish", call -> publish(call, ""));
    routes.add("POST", QueueResource.PATH + "/get", MessageResource::get);
  }

  private static WebResponse publish(ManagementCall call, String exchange) {
    JsonFields body = call.body();
    JsonFields properties = body.child("properties");
    ListenerContext node = call.node();
    String user = call.request().context().principal().name();
    if (node.broker().nodeSecurity().isPresent()
        && !AccountRoles.userIds(node.broker(), user).test(properties.text("user_id", user))) {
      throw properties.invalid("user_id", "must be the authenticated user, " + user);
    }
    var publication =
        AmqpMapping.installed()
            .publication(exchange, body.text("routing_key"), properties.values(), payload(body));
    boolean ignoresDelay =
        node.address("amqp")
            .filter(address -> address.hasOption(MessageTimes.IGNORE_DELAY_OPTION))
            .isPresent();
    call.run(GatewayClient::capacity);
    boolean routed =
        call.run(client ->
            client.publish(
                MessageTimes.start(
                    publication.message(),
                    !ignoresDelay || client.isDelayedExchange(exchange),
                    node.clock().millis()),
                publication.moreRoutingKeys()));
    return WebResponse.json(object().put("routed", routed));
  }

  private static byte[] payload(JsonFields body) {
    String payload = body.text("payload");
    if (body.choice("payload_encoding", "string", "base64").equals("string")) {
      return payload.getBytes(UTF_8);
    }
    try {
      return Base64.getDecoder().decode(payload.replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw body.invalid("payload", "is not valid Base64");
    }
  }

  /** After a failure, closing the call requeues the messages. */
  private static WebResponse get(ManagementCall call) {
    JsonFields body = call.body();
    int count = Math.min(COUNT_MAX, count(body, "count", Integer.MAX_VALUE, 1));
    int truncate = count(body, "truncate", Integer.MAX_VALUE, Integer.MAX_VALUE);
    boolean allowsText = body.choice("encoding", "auto", "base64").equals("auto");
    Disposition disposition =
        switch (body.choice(
            "ackmode",
            "ack_requeue_true",
            "ack_requeue_false",
            "reject_requeue_true",
            "reject_requeue_false")) {
          case "ack_requeue_false" -> Disposition.ACK;
          case "reject_requeue_false" -> Disposition.REJECT;
          case "reject_requeue_true" -> Disposition.FAIL;
          default -> Disposition.REQUEUE;
        };
    AmqpMapping mapping = AmqpMapping.installed();
    List<ReceivedMessage> taken = new ArrayList<>();
    List<ObjectNode> shown = new ArrayList<>();
    for (long bytes = 0; taken.size() < count && bytes < BYTES_MAX; ) {
      GetResult result = call.run(client -> client.get(call.request().path("queue"))).orElse(null);
      if (result == null) {
        break;
      }
      int deliveries = result.received().deliveryCount();
      Message message = result.received().takeMessage();
      Map<String, Object> properties =
          mapping.properties(
              message, result.received().earlierDeliveries(), call.node().clock().millis());
      ObjectNode json =
          json(message, truncate, allowsText)
              .put("redelivered", deliveries > 1)
              .put("message_count", result.remaining())
              .putPOJO("properties", properties);
      bytes += json.path("payload").asText().length() + ApiJson.write(properties).length;
      taken.add(result.received());
      shown.add(json);
    }
    WebResponse response = WebResponse.json(shown);
    call.run(client -> client.settle(taken, disposition));
    return response;
  }

  private static ObjectNode json(Message message, int truncate, boolean allowsText) {
    byte[] value = Objects.requireNonNullElse(message.value(), new byte[0]);
    byte[] payload = value.length > truncate ? Arrays.copyOf(value, truncate) : value;
    // As text, a byte can take six in JSON.
    String text = allowsText && payload.length <= BYTES_MAX ? text(payload) : null;
    return object()
        .put("exchange", message.exchange())
        .put("routing_key", message.routingKey())
        .put("payload_bytes", value.length)
        .put("payload_encoding", text == null ? "base64" : "string")
        .put("payload", text == null ? Base64.getEncoder().encodeToString(payload) : text);
  }

  private static @Nullable String text(byte[] payload) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(payload)).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private static int count(JsonFields fields, String name, int max, int absent) {
    return fields.json().hasNonNull(name)
        ? (int) WebRequest.number(fields.pathOf(name), fields.json().path(name).asText(), 0, max)
        : absent;
  }
}
