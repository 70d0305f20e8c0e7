package dev.funes.gateway;

import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/**
 * Converts between messages and their AMQP properties, for code outside the AMQP listener, which
 * provides the implementation. Properties have names such as {@code content_type}. A value is null,
 * a string, number or boolean, or a list or map of those. Thread-safe.
 */
public interface AmqpMapping {
  /** A message, and the routing keys of its headers {@code CC} and {@code BCC}. */
  record Publication(Message message, List<String> moreRoutingKeys) {}

  /**
   * Ignores unknown properties, and throws INVALID for a bad value. See {@link MessageTimes#start}.
   */
  Publication publication(
      String exchange, String routingKey, Map<String, Object> properties, byte[] body);

  /** Returns the properties that an AMQP consumer would get. */
  Map<String, Object> properties(Message message, EarlierDeliveries earlier, long nowMillis);

  /** Throws UNSUPPORTED if the AMQP listener is not on the class path. */
  static AmqpMapping installed() {
    return ServiceLoader.load(AmqpMapping.class, AmqpMapping.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new GatewayException(
                GatewayException.Kind.UNSUPPORTED, "the AMQP listener is not installed"));
  }
}
