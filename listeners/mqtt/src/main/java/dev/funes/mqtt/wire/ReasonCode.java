package dev.funes.mqtt.wire;

/** The reason codes of MQTT 5 that report a failure. */
public enum ReasonCode {
  UNSPECIFIED_ERROR(0x80),
  MALFORMED_PACKET(0x81),
  PROTOCOL_ERROR(0x82),
  IMPLEMENTATION_SPECIFIC_ERROR(0x83),
  UNSUPPORTED_PROTOCOL_VERSION(0x84),
  CLIENT_IDENTIFIER_NOT_VALID(0x85),
  BAD_USER_NAME_OR_PASSWORD(0x86),
  NOT_AUTHORIZED(0x87),
  SERVER_UNAVAILABLE(0x88),
  SERVER_BUSY(0x89),
  SERVER_SHUTTING_DOWN(0x8B),
  BAD_AUTHENTICATION_METHOD(0x8C),
  KEEP_ALIVE_TIMEOUT(0x8D),
  SESSION_TAKEN_OVER(0x8E),
  TOPIC_FILTER_INVALID(0x8F),
  TOPIC_NAME_INVALID(0x90),

  RECEIVE_MAXIMUM_EXCEEDED(0x93),
  TOPIC_ALIAS_INVALID(0x94),
  PACKET_TOO_LARGE(0x95),
  QUOTA_EXCEEDED(0x97),

  PAYLOAD_FORMAT_INVALID(0x99),
  MAXIMUM_CONNECT_TIME(0xA0);

  private final int code;

  ReasonCode(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  public MqttException error(String message) {
    return new MqttException(this, message);
  }

  /** Each type of packet allows only some of the codes. */
  int inConnAck() {
    return switch (this) {
      case SERVER_SHUTTING_DOWN, SERVER_BUSY, SESSION_TAKEN_OVER -> SERVER_UNAVAILABLE.code;
      case KEEP_ALIVE_TIMEOUT -> UNSPECIFIED_ERROR.code;
      default -> code;
    };
  }

  /** The return code in a CONNACK of MQTT 3.1.1; 0 if the connection is closed without one. */
  int inOldConnAck() {
    return switch (this) {
      case MALFORMED_PACKET, PROTOCOL_ERROR, PACKET_TOO_LARGE, TOPIC_NAME_INVALID -> 0;
      case UNSUPPORTED_PROTOCOL_VERSION -> 1;
      case CLIENT_IDENTIFIER_NOT_VALID -> 2;
      case BAD_USER_NAME_OR_PASSWORD -> 4;
      case NOT_AUTHORIZED -> 5;
      default -> 3;
    };
  }

  /** True if a PUBACK or PUBREC can carry the code. Any other one ends the connection. */
  public boolean rejectsMessage() {
    return switch (this) {
      case IMPLEMENTATION_SPECIFIC_ERROR,
          NOT_AUTHORIZED,
          TOPIC_NAME_INVALID,
          QUOTA_EXCEEDED,
          PAYLOAD_FORMAT_INVALID ->
          true;
      default -> false;
    };
  }

  /** True if a SUBACK can carry the code. Any other one ends the connection. */
  public boolean rejectsFilter() {
    return switch (this) {
      case IMPLEMENTATION_SPECIFIC_ERROR, NOT_AUTHORIZED, TOPIC_FILTER_INVALID, QUOTA_EXCEEDED ->
          true;
      default -> false;
    };
  }
}
