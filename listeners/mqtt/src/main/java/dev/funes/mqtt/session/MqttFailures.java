package dev.funes.mqtt.session;

import dev.funes.broker.BrokerErrors;
import dev.funes.gateway.GatewayException;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.ReasonCode;

/** Maps the failures of the gateway to reason codes. */
public final class MqttFailures {
  private MqttFailures() {}

  public static MqttException of(Throwable failure) {
    if (BrokerErrors.unwrap(failure) instanceof MqttException known) {
      return known;
    }
    GatewayException cause = GatewayException.from(failure);
    ReasonCode reason =
        switch (cause.kind()) {
          case ACCESS_DENIED, UNAUTHENTICATED, LOCKED -> ReasonCode.NOT_AUTHORIZED;
          case LIMIT, FULL -> ReasonCode.QUOTA_EXCEEDED;
          // These end the connection, because a rejection would hide that the outcome is unknown.
          case UNAVAILABLE -> ReasonCode.SERVER_BUSY;
          case INTERNAL -> ReasonCode.UNSPECIFIED_ERROR;
          default -> ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
        };
    return reason.error(cause.getMessage());
  }
}
