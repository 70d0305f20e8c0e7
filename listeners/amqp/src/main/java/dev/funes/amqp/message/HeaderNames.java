package dev.funes.amqp.message;

import dev.funes.amqp.wire.Property;
import dev.funes.record.MessageHeaders;
import java.util.Map;

/** The headers that have a meaning in the mapping between messages and records. */
final class HeaderNames {
  static final String DELIVERY_COUNT = "x-delivery-count";
  static final String CC = "CC";
  static final String BCC = "BCC";

  /** The properties that have a record header of their own. The others are {@link Notes}. */
  static final Map<Property, String> OF_PROPERTIES =
      Map.of(
          Property.CONTENT_TYPE, MessageHeaders.CONTENT_TYPE,
          Property.MESSAGE_ID, MessageHeaders.MESSAGE_ID,
          Property.CORRELATION_ID, MessageHeaders.CORRELATION_ID,
          Property.REPLY_TO, MessageHeaders.REPLY_TO,
          Property.EXPIRATION, MessageHeaders.EXPIRATION);

  private HeaderNames() {}
}
