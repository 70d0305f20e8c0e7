package dev.funes.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.Policies;
import dev.funes.gateway.GatewayException.Setting;
import dev.funes.proto.v1.ExchangeType;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Converts declarations from and to RabbitMQ's JSON, for its management API and its definitions
 * files.
 */
public final class RabbitJson {
  private static final Map<Setting, String> ARGUMENTS =
      new EnumMap<>(
          Map.ofEntries(
              Map.entry(Setting.MESSAGE_TTL, DeclarationArguments.MESSAGE_TTL),
              Map.entry(Setting.LENGTH_MAX, DeclarationArguments.MAX_LENGTH),
              Map.entry(Setting.LENGTH_BYTES_MAX, DeclarationArguments.MAX_LENGTH_BYTES),
              Map.entry(Setting.OVERFLOW, DeclarationArguments.OVERFLOW),
              Map.entry(Setting.PRIORITY_MAX, DeclarationArguments.MAX_PRIORITY),
              Map.entry(Setting.FAIR, DeclarationArguments.FAIR),
              Map.entry(Setting.EXPIRES, DeclarationArguments.EXPIRES),
              Map.entry(Setting.DELIVERIES_MAX, DeclarationArguments.DELIVERY_LIMIT),
              Map.entry(Setting.DEAD_LETTER_EXCHANGE, DeclarationArguments.DEAD_LETTER_EXCHANGE),
              Map.entry(
                  Setting.DEAD_LETTER_ROUTING_KEY, DeclarationArguments.DEAD_LETTER_ROUTING_KEY),
              Map.entry(
                  Setting.SINGLE_ACTIVE_CONSUMER, DeclarationArguments.SINGLE_ACTIVE_CONSUMER),
              Map.entry(Setting.QUEUE_TYPE, DeclarationArguments.QUEUE_TYPE),
              Map.entry(Setting.AGE_MAX, DeclarationArguments.MAX_AGE),
              Map.entry(Setting.SEGMENT_BYTES, DeclarationArguments.SEGMENT_BYTES)));

  private RabbitJson() {}

  public static QueueSpec queue(String host, String name, JsonFields fields) {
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

  public static ExchangeSpec exchange(String host, String name, JsonFields fields) {
    String type = fields.text("type", "direct");
    ExchangeType routing =
        type.equals(ExchangeTypes.DELAYED)
            ? null
            : ExchangeTypes.parse(type)
                .orElseThrow(() ->
                    fields
                        .invalid(
                            "type",
                            "is not a supported exchange type: '"
                                + GatewayException.shown(type)
                                + "'")
                        .asLackingFeature());
    return new DeclarationArguments(
            fields.child("arguments").values(), GatewayException.subject("exchange", host, name))
        .ofExchange(
            name,
            routing,
            fields.flag("durable"),
            fields.flag("auto_delete"),
            fields.flag("internal"));
  }

  /** Arguments become the text that they have when an AMQP client sends them. */
  public static BindingSpec binding(
      String source, String destination, boolean toExchange, JsonFields fields) {
    Map<String, String> values = new HashMap<>();
    Set<String> present = new HashSet<>();
    for (Map.Entry<String, JsonNode> field : fields.child("arguments").json().properties()) {
      JsonNode value = field.getValue();
      if (value.isNull()) {
        present.add(field.getKey());
      } else if (value.isFloatingPointNumber()) {
        values.put(field.getKey(), Double.toString(value.doubleValue()));
      } else {
        values.put(field.getKey(), value.isTextual() ? value.asText() : value.toString());
      }
    }
    return new BindingSpec(
            source, destination, toExchange, fields.text("routing_key", ""), values, present)
        .withTypes(fields.child("arguments").values());
  }

  /** Reads a binding of a definitions file, which names its own ends. */
  public static BindingSpec binding(JsonFields entry) {
    boolean toExchange = entry.choice("destination_type", "queue", "exchange").equals("exchange");
    return binding(entry.text("source"), entry.text("destination"), toExchange, entry);
  }

  public static ObjectNode definition(DeclaredQueue queue) {
    Map<Setting, String> declared = queue.expectedOf(Map.of());
    return JsonNodeFactory.instance
        .objectNode()
        .put("name", queue.name())
        .put("vhost", queue.virtualHost())
        .put("durable", queue.isNative() || Boolean.parseBoolean(declared.get(Setting.DURABLE)))
        .put("auto_delete", queue.isAutoDelete())
        .set("arguments", arguments(queue));
  }

  /**
   * Like {@link #definition}, without the arguments that are stored without an effect and that a
   * new queue would reject.
   */
  public static ObjectNode repeatableDefinition(DeclaredQueue queue) {
    ObjectNode arguments = arguments(queue);
    queue
        .storedArguments()
        .ifPresent(table -> arguments.remove(DeliveryArguments.invalid(table, queue.isStream())));
    return definition(queue).set("arguments", arguments);
  }

  /**
   * Returns the arguments as they were declared, and always the type. A queue without a stored
   * table has only those with an effect.
   */
  public static ObjectNode arguments(DeclaredQueue queue) {
    ObjectNode arguments =
        queue
            .storedArguments()
            .filter(table -> !table.isEmpty())
            .map(ArgumentTable::json)
            .orElse(null);
    if (arguments == null) {
      arguments = comparedArguments(queue);
      long timeout = DeclaredQueue.of(Policies.removeFrom(queue.queue())).consumerTimeoutMillis(-1);
      if (!queue.isNative() && queue.storedArguments().isEmpty() && timeout >= 0) {
        arguments.put(DeclarationArguments.CONSUMER_TIMEOUT, timeout);
      }
    }
    return arguments.put(DeclarationArguments.QUEUE_TYPE, type(queue));
  }

  /** Returns the arguments that cannot change, without those that repeat a default. */
  public static ObjectNode comparedArguments(DeclaredQueue queue) {
    Map<Setting, String> declared = queue.expectedOf(Map.of());
    ObjectNode arguments =
        JsonNodeFactory.instance
            .objectNode()
            .put(
                DeclarationArguments.QUEUE_TYPE,
                queue.queue().getSettings().getFairPriorities() ? "quorum" : "classic");
    ARGUMENTS.forEach((setting, name) ->
        Optional.ofNullable(declared.get(setting))
            .ifPresent(text -> arguments.set(name, argument(setting, text))));
    return arguments;
  }

  public static String type(DeclaredQueue queue) {
    if (queue.isStream()) {
      return DeclarationArguments.STREAM;
    }
    return queue.isQuorum() ? "quorum" : "classic";
  }

  private static JsonNode argument(Setting setting, String text) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    try {
      return switch (setting) {
        case QUEUE_TYPE, AGE_MAX, OVERFLOW, DEAD_LETTER_EXCHANGE, DEAD_LETTER_ROUTING_KEY ->
            nodes.textNode(text);
        case SINGLE_ACTIVE_CONSUMER, FAIR -> nodes.booleanNode(Boolean.parseBoolean(text));
        case DELIVERIES_MAX -> nodes.numberNode(Long.parseLong(text) - 1);
        default -> nodes.numberNode(Long.parseLong(text));
      };
    } catch (NumberFormatException e) {
      return nodes.textNode(text); // The creator of a queue can set any attributes.
    }
  }
}
