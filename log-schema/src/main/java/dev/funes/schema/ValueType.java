package dev.funes.schema;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The type that a schema declares for its values, or for a part of them. Any part may be null. */
public sealed interface ValueType {
  /** Parts beyond this number are {@link Scalar#ANY}, because named types can multiply. */
  int PARTS_MAX = 10_000;

  /** Parts that are nested more deeply are {@link Scalar#ANY}. */
  int DEPTH_MAX = 32;

  /** The unit of a date or time that is a number, or else 0. */
  default long unitNanos() {
    return switch (this instanceof Scalar scalar ? scalar : Scalar.ANY) {
      case DATE -> TimeUnit.DAYS.toNanos(1);
      case TIME_MILLIS, TIMESTAMP_MILLIS, LOCAL_TIMESTAMP_MILLIS -> 1_000_000;
      case TIME_MICROS, TIMESTAMP_MICROS, LOCAL_TIMESTAMP_MICROS -> 1_000;
      case TIMESTAMP_NANOS, LOCAL_TIMESTAMP_NANOS -> 1;
      default -> 0;
    };
  }

  /** In the JSON form, bytes are base64, and dates and times are numbers of their unit. */
  enum Scalar implements ValueType {
    /** A union, a recursive type, or a part that the schema leaves open. */
    ANY,
    BOOLEAN,
    INT32,
    INT64,
    UINT32,
    UINT64,
    FLOAT,
    DOUBLE,
    STRING,
    BYTES,
    DATE,
    TIME_MILLIS,
    TIME_MICROS,
    TIMESTAMP_MILLIS,
    TIMESTAMP_MICROS,
    TIMESTAMP_NANOS,
    LOCAL_TIMESTAMP_MILLIS,
    LOCAL_TIMESTAMP_MICROS,
    LOCAL_TIMESTAMP_NANOS,
    /** An instant as RFC 3339 text. */
    TIMESTAMP_TEXT,

    /** Seconds as text, such as {@code 1.5s}. */
    DURATION_TEXT
  }

  /** An exact number. */
  record Decimal(int precision, int scale) implements ValueType {}

  /** An array. */
  record ListOf(ValueType items) implements ValueType {}

  /** An object with any keys. */
  record MapOf(ValueType values) implements ValueType {}

  /** An object with named fields, in their declared order. */
  record Struct(Map<String, ValueType> fields) implements ValueType {}
}
