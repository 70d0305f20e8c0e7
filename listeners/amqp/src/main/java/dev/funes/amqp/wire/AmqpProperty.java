package dev.funes.amqp.wire;

import java.util.Locale;

/** The properties of a message, in the order of their encoding. */
public enum AmqpProperty {
  CONTENT_TYPE,
  CONTENT_ENCODING,
  HEADERS,
  DELIVERY_MODE,
  PRIORITY,
  CORRELATION_ID,
  REPLY_TO,
  EXPIRATION,
  MESSAGE_ID,
  TIMESTAMP,
  TYPE,
  USER_ID,
  APP_ID,
  CLUSTER_ID;

  private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

  /** The name in the specification, such as {@code content-type}. */
  public String label() {
    return label;
  }

  /** The field type that represents the property. Strings have at most 255 bytes. */
  public char type() {
    return switch (this) {
      case HEADERS -> 'F';
      case DELIVERY_MODE, PRIORITY -> 'B';
      case TIMESTAMP -> 'T';
      default -> 'S';
    };
  }

  @SuppressWarnings("EnumOrdinal") // The protocol fixes the order.
  int flag() {
    return 0x8000 >> ordinal();
  }
}
