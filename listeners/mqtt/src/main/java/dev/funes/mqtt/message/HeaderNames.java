package dev.funes.mqtt.message;

/** The headers that have a meaning in the mapping between messages and records. */
final class HeaderNames {
  /** Record headers with this prefix belong to Funes. */
  static final String RESERVED_PREFIX = "funes-";

  /** The user property that holds the record's key. */
  static final String KEY = "funes-key";

  static final String CORRELATION_ID = "funes-correlation-id";
  static final String REPLY_TO = "funes-reply-to";

  /** Has one header for each of the following values that applies. */
  static final String NOTE = "funes-mqtt";

  /** The Payload Format Indicator is 1. */
  static final String UTF8 = "utf8";

  /** The first {@code content-type} header is a user property, not the Content Type. */
  static final String UNTYPED = "untyped";

  private HeaderNames() {}
}
