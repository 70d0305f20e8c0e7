package dev.funes.mqtt.session;

import dev.funes.broker.Errors;
import dev.funes.gateway.GatewayException;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.Reason;

/** Maps the failures of the gateway to reason codes. */
public final class Failures {
  private Failures() {}

  public static MqttException of(Throwable failure) {
    if (Errors.unwrap(failure) instanceof MqttException known) {
      return known;
    }
    GatewayException cause = GatewayException.from(failure);
    Reason reason =
        switch (cause.kind()) {
          case ACCESS_DENIED, UNAUTHENTICATED, LOCKED -> Reason.NOT_AUTHORIZED;
          case LIMIT -> Reason.QUOTA_EXCEEDED;
          // These end the connection, because a rejection would hide that the outcome is unknown.
          case UNAVAILABLE -> Reason.SERVER_BUSY;
          case INTERNAL -> Reason.UNSPECIFIED_ERROR;
          default -> Reason.IMPLEMENTATION_SPECIFIC_ERROR;
        };
    return reason.error(cause.getMessage());
  }
}
