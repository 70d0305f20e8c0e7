package dev.funes.mqtt.message;

/** What a record needs so that an MQTT client reads back the properties that were published. */
final class MqttHeader {
  /** A record has this header once for each of the following values that applies. */
  static final String HEADER = "funes-mqtt";

  /** The Payload Format Indicator is 1. */
  static final String UTF8 = "utf8";

  /** The first {@code content-type} header is a user property, not the Content Type. */
  static final String UNTYPED = "untyped";

  private MqttHeader() {}
}
