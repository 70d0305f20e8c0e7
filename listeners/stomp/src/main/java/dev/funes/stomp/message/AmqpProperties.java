package dev.funes.stomp.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.gateway.AmqpHeader;
import dev.funes.gateway.GatewayLimits;
import dev.funes.record.Header;
import dev.funes.stomp.frame.ClientFrame;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The STOMP headers that are properties in AMQP. Records have them in both forms. */
final class AmqpProperties {
  private static final List<String> SAME_NAME =
      List.of("app-id", "content-encoding", "priority", "timestamp", "type", "user-id");
  private static final String PERSISTENT = "persistent";
  private static final String DELIVERY_MODE = "delivery-mode";

  private AmqpProperties() {}

  /** A value that the property cannot have, such as another user's name, stays only a header. */
  static void addToRecord(ClientFrame send, Predicate<String> userIds, List<Header> headers) {
    AmqpHeader.Builder notes = new AmqpHeader.Builder();
    for (String name : SAME_NAME) {
      String value = send.header(name);
      if (value != null && fits(name, value, userIds)) {
        notes.property(name, value.getBytes(UTF_8));
        notes.hint(name, AmqpHeader.PROPERTY_HINT);
      }
    }
    if ("true".equalsIgnoreCase(send.header(PERSISTENT))) {
      notes.property(DELIVERY_MODE, new byte[] {'2'});
      notes.hint(PERSISTENT, AmqpHeader.PROPERTY_HINT);
    }
    notes.addTo(headers);
  }

  static void addToFrame(
      Map<String, byte @Nullable []> stored, Map<String, byte @Nullable []> visible) {
    AmqpHeader notes = AmqpHeader.withPriority(stored);
    for (String name : SAME_NAME) {
      byte[] value = notes.property(name);
      if (value != null) {
        visible.put(name, value);
      }
    }
    byte[] mode = notes.property(DELIVERY_MODE);
    if (mode != null && new String(mode, UTF_8).equals("2")) {
      visible.putIfAbsent(PERSISTENT, "true".getBytes(UTF_8));
    }
  }

  private static boolean fits(String name, String value, Predicate<String> userIds) {
    return switch (name) {
      case "priority" -> AmqpHeader.isPriority(value);
      case "timestamp" -> value.matches("\\d{1,18}");
      case "user-id" ->
          userIds.test(value) && value.getBytes(UTF_8).length <= GatewayLimits.NAME_BYTES_MAX;
      default -> value.getBytes(UTF_8).length <= GatewayLimits.NAME_BYTES_MAX;
    };
  }
}
