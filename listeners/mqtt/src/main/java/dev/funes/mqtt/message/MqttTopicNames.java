package dev.funes.mqtt.message;

import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.TopicAddress;
import dev.funes.mqtt.wire.ReasonCode;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/** Converts between topic names and routing keys, by exchanging {@code /} and {@code .}. */
final class MqttTopicNames {
  /** The start of a name or filter that addresses a queue. */
  static final String QUEUE = "$queue/";

  static final String SHARE = "$share/";

  private static final int REPLACEMENT = '_';

  private MqttTopicNames() {}

  /** Converts in either direction. */
  static String swap(String text) {
    return TopicAddress.swapSeparators(text);
  }

  static boolean hasWildcard(String text) {
    return text.indexOf('+') >= 0 || text.indexOf('#') >= 0;
  }

  /** Returns what is wrong with a topic name or filter, apart from wildcards; null if nothing. */
  static @Nullable String problem(String text) {
    if (text.isEmpty()) {
      return "must not be empty";
    }
    if (ByteBufUtil.utf8Bytes(text) > GatewayLimits.TOPIC_BYTES_MAX) {
      return "must not exceed " + GatewayLimits.TOPIC_BYTES_MAX + " bytes";
    }
    if (!MqttStrings.isValid(text)) {
      return "must not contain control characters or noncharacters";
    }
    return text.equals(QUEUE) ? "must name a queue after " + QUEUE : null;
  }

  static void requireName(String what, String name) {
    String problem = hasWildcard(name) ? "must not contain + or #" : problem(name);
    if (problem != null) {
      throw ReasonCode.TOPIC_NAME_INVALID.error(
          "the %s '%s' %s".formatted(what, GatewayException.shown(name), problem));
    }
  }

  /** Replaces what a topic name cannot contain, for a routing key of another protocol. */
  static String nameOf(String routingKey) {
    if (routingKey.isEmpty()) {
      return Character.toString(REPLACEMENT);
    }
    StringBuilder name = new StringBuilder(routingKey.length());
    swap(routingKey)
        .codePoints()
        .limit(MqttStrings.BYTES_MAX / 4)
        .forEach(each ->
            name.appendCodePoint(
                each == '+' || each == '#' || !MqttStrings.isAllowed(each) ? REPLACEMENT : each));
    return name.toString();
  }
}
