package dev.funes.amqp.message;

import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.record.MessageHeaders;
import java.util.Map;

/** The headers that have a meaning in the mapping between messages and records. */
final class HeaderNames {
  static final String DELIVERY_COUNT = "x-delivery-count";
  static final String ACQUIRED_COUNT = "x-acquired-count";
  static final String CC = "CC";
  static final String BCC = "BCC";

  /** The properties that have a record header of their own. The others are in funes-amqp. */
  static final Map<AmqpProperty, String> OF_PROPERTIES =
      Map.of(
          AmqpProperty.CONTENT_TYPE, MessageHeaders.CONTENT_TYPE,
          AmqpProperty.MESSAGE_ID, MessageHeaders.MESSAGE_ID,
          AmqpProperty.CORRELATION_ID, MessageHeaders.CORRELATION_ID,
          AmqpProperty.REPLY_TO, MessageHeaders.REPLY_TO,
          AmqpProperty.EXPIRATION, MessageHeaders.EXPIRATION);

  private HeaderNames() {}
}
