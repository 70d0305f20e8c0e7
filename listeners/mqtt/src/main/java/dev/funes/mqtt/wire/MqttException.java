package dev.funes.mqtt.wire;

import dev.funes.broker.PrintableText;

/** An error to report to the client. It is no fault of the node, so it has no stack trace. */
public final class MqttException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int MESSAGE_LENGTH_MAX = 500;

  private final ReasonCode reason;

  MqttException(ReasonCode reason, String message) {
    super(PrintableText.of(message, MESSAGE_LENGTH_MAX), null, false, false);
    this.reason = reason;
  }

  public ReasonCode reason() {
    return reason;
  }

  /** Safe in a log and in an MQTT string. */
  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
