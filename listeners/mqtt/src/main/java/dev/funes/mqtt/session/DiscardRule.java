package dev.funes.mqtt.session;

import dev.funes.gateway.GatewayException;

/**
 * Which rejected messages are dropped when no packet can report the error. Any other ends the
 * connection, and a persistent client then sends it again.
 */
public enum DiscardRule {
  /** Denied messages of QoS 0, which get no acknowledgement. */
  UNACKNOWLEDGED,
  /** All denied messages. */
  DENIED,
  /** Also invalid ones, which a bridge cannot correct. */
  BRIDGE;

  boolean discards(int qos, Throwable failure) {
    return switch (MqttFailures.of(failure).reason()) {
      case NOT_AUTHORIZED ->
          (qos == 0 || this != UNACKNOWLEDGED)
              && GatewayException.from(failure).kind() == GatewayException.Kind.ACCESS_DENIED;
      case IMPLEMENTATION_SPECIFIC_ERROR, TOPIC_NAME_INVALID -> this == BRIDGE;
      default -> false;
    };
  }
}
