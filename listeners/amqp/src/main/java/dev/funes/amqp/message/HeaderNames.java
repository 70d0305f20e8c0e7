package dev.funes.amqp.message;

import dev.funes.amqp.wire.Property;
import dev.funes.record.MessageHeaders;
import java.util.Map;

/** The headers that have a meaning in the mapping between messages and records. */
final class HeaderNames {
  /** Record headers with this prefix belong to Funes. AMQP clients neither write nor see them. */
  static final String RESERVED_PREFIX = "funes-";

  /** The AMQP header that holds the record's key. */
  static final String KEY = "funes-key";

  static final String DELAY = "x-delay";
  static final String DELIVERY_COUNT = "x-delivery-count";
  static final String CC = "CC";
  static final String BCC = "BCC";

  /** The properties that have a record header of their own. The others are {@link Notes}. */
  static final Map<Property, String> OF_PROPERTIES =
      Map.of(
          Property.CONTENT_TYPE, MessageHeaders.CONTENT_TYPE,
          Property.MESSAGE_ID, MessageHeaders.MESSAGE_ID,
          Property.CORRELATION_ID, "funes-correlation-id",
          Property.REPLY_TO, "funes-reply-to",
          Property.EXPIRATION, "funes-expiration");

  private HeaderNames() {}
}
