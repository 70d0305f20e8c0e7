package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Setting;
import dev.funes.gateway.QueueSpec;
import dev.funes.http.management.QueueRates.Measured;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.StoredTap;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts queues to and from RabbitMQ's JSON. */
final class QueueJson {
  private static final Map<Setting, String> ARGUMENTS =
      new EnumMap<>(
          Map.of(
              Setting.MESSAGE_TTL, DeclarationArguments.MESSAGE_TTL,
              Setting.LENGTH_MAX, DeclarationArguments.MAX_LENGTH,
              Setting.LENGTH_BYTES_MAX, DeclarationArguments.MAX_LENGTH_BYTES,
              Setting.OVERFLOW, DeclarationArguments.OVERFLOW,
              Setting.PRIORITY_MAX, DeclarationArguments.MAX_PRIORITY,
              Setting.EXPIRES, DeclarationArguments.EXPIRES,
              Setting.DELIVERIES_MAX, DeclarationArguments.DELIVERY_LIMIT,
              Setting.DEAD_LETTER_EXCHANGE, DeclarationArguments.DEAD_LETTER_EXCHANGE,
              Setting.DEAD_LETTER_ROUTING_KEY, DeclarationArguments.DEAD_LETTER_ROUTING_KEY,
              Setting.SINGLE_ACTIVE_CONSUMER, DeclarationArguments.SINGLE_ACTIVE_CONSUMER));

  private QueueJson() {}

  static QueueSpec read(String host, String name, JsonFields fields) {
    if (fields.flag("exclusive")) {
      throw fields.invalid(
          "exclusive", "must be false, because such a queue would end with the request");
    }
    var arguments =
        new DeclarationArguments(
            fields.child("arguments").values(), GatewayException.subject("queue", host, name));
    return new QueueSpec(
        name, fields.flag("durable"), false, fields.flag("auto_delete"), arguments.ofQueue());
  }

  /** The arguments are those that a repeated declaration must have. */
  static ObjectNode definition(DeclaredQueue queue) {
    Map<Setting, String> declared = queue.expectedOf(Map.of());
    ObjectNode arguments = object().put(DeclarationArguments.QUEUE_TYPE, type(queue));
    ARGUMENTS.forEach(
        (setting, name) ->
            Optional.ofNullable(declared.get(setting))
                .ifPresent(text -> arguments.set(name, argument(setting, text))));
    long timeout = queue.consumerTimeoutMillis(-1);
    if (!queue.isNative() && timeout >= 0) {
      arguments.put(DeclarationArguments.CONSUMER_TIMEOUT, timeout);
    }
    return object()
        .put("name", queue.name())
        .put("vhost", queue.virtualHost())
        .put("durable", queue.isNative() || Boolean.parseBoolean(declared.get(Setting.DURABLE)))
        .put("auto_delete", queue.isAutoDelete())
        .set("arguments", arguments);
  }

  static ObjectNode of(Measured measured) {
    QueueSummary summary = measured.summary();
    DeclaredQueue queue = DeclaredQueue.of(summary.getQueue());
    ObjectNode json =
        definition(queue)
            .put("type", type(queue))
            .put("exclusive", queue.owner().isPresent())
            .put("state", summary.getIncomplete() ? "down" : "running")
            .putNull("policy")
            .putNull("operator_policy");
    json.putObject("effective_policy_definition");
    int deliveries = queue.queue().getSettings().getDeliveriesMax();
    if (deliveries < 0) {
      json.put("delivery_limit", "unlimited");
    } else {
      json.put("delivery_limit", deliveries - 1);
    }
    if (!summary.getIncomplete()) {
      json.put("consumers", summary.getConsumerCount()).setAll(depth(List.of(measured)));
      QueueRates.putStats(json, List.of(measured));
    }
    return json;
  }

  /** Only the node of its connection knows the depth of a transient queue. */
  static ObjectNode of(StoredTap queue) {
    return object()
        .put("name", queue.getName())
        .put("vhost", queue.getVirtualHost())
        .put("durable", false)
        .put("exclusive", true)
        .put("type", "classic")
        .put("state", "running")
        .set("arguments", object());
  }

  static ObjectNode depth(List<Measured> queues) {
    long ready = queues.stream().mapToLong(each -> each.summary().getFigures().getReady()).sum();
    long leased = queues.stream().mapToLong(each -> each.summary().getFigures().getLeased()).sum();
    return object()
        .put("messages", ready + leased)
        .put("messages_ready", ready)
        .put("messages_unacknowledged", leased);
  }

  private static String type(DeclaredQueue queue) {
    return queue.queue().getSettings().getFairPriorities() ? "quorum" : "classic";
  }

  private static JsonNode argument(Setting setting, String text) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    try {
      return switch (setting) {
        case OVERFLOW, DEAD_LETTER_EXCHANGE, DEAD_LETTER_ROUTING_KEY -> nodes.textNode(text);
        case SINGLE_ACTIVE_CONSUMER -> nodes.booleanNode(Boolean.parseBoolean(text));
        case DELIVERIES_MAX -> nodes.numberNode(Long.parseLong(text) - 1);
        default -> nodes.numberNode(Long.parseLong(text));
      };
    } catch (NumberFormatException e) {
      return nodes.textNode(text); // The creator of a queue can set any attributes.
    }
  }
}
