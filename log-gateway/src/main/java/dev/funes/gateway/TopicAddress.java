package dev.funes.gateway;

import org.jspecify.annotations.Nullable;

/**
 * A reply address that names a routing key of {@value TopicSession#EXCHANGE} instead of a queue. No
 * queue has such a name, because the prefix {@code amq.} is reserved.
 */
public final class TopicAddress {
  private static final String PREFIX = TopicSession.EXCHANGE + "/";

  private TopicAddress() {}

  public static String of(String routingKey) {
    return PREFIX + routingKey;
  }

  /** Returns null if the address is not one of a topic. */
  public static @Nullable String routingKey(String address) {
    return address.startsWith(PREFIX) ? address.substring(PREFIX.length()) : null;
  }

  /** Redirects a message that is sent to such an address through the default exchange. */
  public static Message resolve(Message message) {
    String key = message.exchange().isEmpty() ? routingKey(message.routingKey()) : null;
    return key == null
        ? message
        : new Message(
            TopicSession.EXCHANGE, key, message.key(), message.value(), message.headers());
  }

  /** Converts a routing key to an MQTT topic or back, by exchanging {@code .} and {@code /}. */
  public static String swapSeparators(String text) {
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = chars[i] == '/' ? '.' : chars[i] == '.' ? '/' : chars[i];
    }
    return new String(chars);
  }
}
