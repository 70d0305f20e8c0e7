package dev.funes.cli.sql;

import dev.funes.schema.ValueType;
import dev.funes.schema.ValueType.Scalar;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The SQL form of a scalar type that a schema declares.
 *
 * @param isEncoded whether the JSON form means something else without the schema, as base64 does
 * @param conversion gives the form that DuckDB reads, and null or an exception for another type
 */
record DeclaredScalar(
    String sql, boolean isEncoded, Function<Object, @Nullable Object> conversion) {
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
  private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");

  /** Returns null if SQL has no such scalar type. */
  static @Nullable DeclaredScalar of(ValueType type) {
    if (type instanceof ValueType.Decimal(int precision, int scale)
        && precision <= NumberRange.DIGITS_MAX) {
      return plain(
          "DECIMAL(" + precision + "," + scale + ")",
          value ->
              value instanceof BigDecimal number
                  && number.scale() <= scale
                  && NumberRange.integerDigits(number) <= precision - scale);
    }
    if (!(type instanceof Scalar scalar)) {
      return null;
    }
    return switch (scalar) {
      case ANY -> null;
      case BOOLEAN -> plain("BOOLEAN", Boolean.class::isInstance);
      case STRING, DURATION_TEXT -> plain("VARCHAR", String.class::isInstance);
      case INT32 -> integer("INTEGER", number -> number.bitLength() < 32);
      case INT64 -> integer("BIGINT", number -> number.bitLength() < 64);
      case UINT32 ->
          integer("UINTEGER", number -> number.signum() >= 0 && number.bitLength() <= 32);
      case UINT64 -> integer("UBIGINT", number -> number.signum() >= 0 && number.bitLength() <= 64);
      case FLOAT, DOUBLE ->
          plain(scalar.name(), value -> value instanceof BigDecimal || NOT_FINITE.contains(value));
      case BYTES ->
          encoded(
              "BLOB",
              value ->
                  value instanceof String text
                      ? SqlText.blob(Base64.getDecoder().decode(text))
                      : null);
      case DATE -> sinceEpoch("DATE", ChronoUnit.DAYS);
      case TIME_MILLIS -> time(1_000_000);
      case TIME_MICROS -> time(1_000);
      case TIMESTAMP_MILLIS -> sinceEpoch("TIMESTAMPTZ", ChronoUnit.MILLIS);
      case TIMESTAMP_MICROS -> sinceEpoch("TIMESTAMPTZ", ChronoUnit.MICROS);
      case LOCAL_TIMESTAMP_MILLIS -> sinceEpoch("TIMESTAMP", ChronoUnit.MILLIS);
      case LOCAL_TIMESTAMP_MICROS -> sinceEpoch("TIMESTAMP", ChronoUnit.MICROS);
      case TIMESTAMP_NANOS, LOCAL_TIMESTAMP_NANOS -> sinceEpoch("TIMESTAMP_NS", ChronoUnit.NANOS);
      // 64 bits of nanoseconds cover only the years 1678 to 2261.
      case TIMESTAMP_TEXT ->
          plain(
              "TIMESTAMP_NS",
              value ->
                  value instanceof String text
                      && text.endsWith("Z")
                      && Math.abs(Instant.parse(text).getEpochSecond())
                          < Long.MAX_VALUE / 1_000_000_000);
    };
  }

  /** Returns the value as DuckDB reads it, or null if this type cannot hold it. */
  @Nullable Object convert(Object value) {
    try {
      return conversion.apply(value);
    } catch (ArithmeticException | DateTimeException | IllegalArgumentException _) {
      return null;
    }
  }

  private static DeclaredScalar plain(String sql, Predicate<Object> fits) {
    return new DeclaredScalar(sql, false, value -> fits.test(value) ? value : null);
  }

  private static DeclaredScalar encoded(String sql, Function<Object, @Nullable Object> conversion) {
    return new DeclaredScalar(sql, true, conversion);
  }

  private static DeclaredScalar integer(String sql, Predicate<BigInteger> fits) {
    return plain(
        sql,
        value ->
            value instanceof BigDecimal number
                && number.scale() == 0
                && fits.test(number.toBigInteger()));
  }

  private static DeclaredScalar time(long unitNanos) {
    return encoded(
        "TIME",
        value ->
            value instanceof BigDecimal number
                ? LocalTime.ofNanoOfDay(Math.multiplyExact(number.longValueExact(), unitNanos))
                    .toString()
                : null);
  }

  private static DeclaredScalar sinceEpoch(String sql, ChronoUnit unit) {
    return encoded(
        sql,
        value -> {
          if (!(value instanceof BigDecimal number)) {
            return null;
          }
          Instant time = Instant.EPOCH.plus(number.longValueExact(), unit);
          return time.isBefore(FIRST) || time.isAfter(LAST) ? null : time.toString();
        });
  }
}
