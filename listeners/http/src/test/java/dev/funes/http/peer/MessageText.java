package dev.funes.http.peer;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.LongString;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Shows the route, properties and typed headers of a message as text that can be compared. */
final class MessageText {
  private MessageText() {}

  /**
   * @param isIgnored selects fields by name, also in nested tables
   */
  static String of(Envelope envelope, BasicProperties message, Predicate<String> isIgnored) {
    Map<String, Object> fields = new TreeMap<>();
    fields.put("content-type", message.getContentType());
    fields.put("content-encoding", message.getContentEncoding());
    fields.put("headers", message.getHeaders());
    fields.put("delivery-mode", message.getDeliveryMode());
    fields.put("priority", message.getPriority());
    fields.put("correlation-id", message.getCorrelationId());
    fields.put("reply-to", message.getReplyTo());
    fields.put("expiration", message.getExpiration());
    fields.put("message-id", message.getMessageId());
    fields.put("timestamp", message.getTimestamp());
    fields.put("type", message.getType());
    fields.put("user-id", message.getUserId());
    fields.put("app-id", message.getAppId());
    fields.put("cluster-id", message.getClusterId());
    fields.values().removeIf(value -> value == null || isEmptied(value, isIgnored));
    return "from '%s' with '%s' %s"
        .formatted(envelope.getExchange(), envelope.getRoutingKey(), text(fields, isIgnored));
  }

  private static boolean isEmptied(Object value, Predicate<String> isIgnored) {
    return value instanceof Map<?, ?> table
        && table.keySet().stream().map(Object::toString).allMatch(isIgnored);
  }

  private static String text(Object value, Predicate<String> isIgnored) {
    return switch (value) {
      case null -> "null";
      case String string -> string;
      case LongString string -> "'" + string + "'";
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case Date date -> date.toInstant().toString();
      case List<?> list -> Arrays.toString(list.stream().map(v -> text(v, isIgnored)).toArray());
      case Map<?, ?> table -> {
        Map<String, String> sorted = new TreeMap<>();
        table.forEach((name, field) -> sorted.put(name.toString(), text(field, isIgnored)));
        sorted.keySet().removeIf(isIgnored);
        yield sorted.toString();
      }
      default -> value + ":" + value.getClass().getSimpleName();
    };
  }
}
