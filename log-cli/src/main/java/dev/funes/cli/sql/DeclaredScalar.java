package dev.funes.cli.sql;

import dev.funes.schema.ValueType;
import dev.funes.schema.ValueType.Scalar;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A scalar of a type that its schema declares.
 *
 * @param value the form that DuckDB reads as the type {@code sql}
 * @param json its JSON form, as in a tree of {@link JsonValues}
 */
record DeclaredScalar(ValueType type, String sql, Object value, Object json) {
  private static final BigDecimal FIRST_SECOND =
      BigDecimal.valueOf(Instant.parse("0001-01-01T00:00:00Z").getEpochSecond());
  private static final BigDecimal LAST_SECOND =
      BigDecimal.valueOf(Instant.parse("+290000-01-01T00:00:00Z").getEpochSecond());

  /** Returns null if SQL has no such scalar type. */
  static @Nullable String sqlOf(ValueType type) {
    if (type instanceof ValueType.Decimal(int precision, int scale)
        && precision <= NumberRange.DIGITS_MAX) {
      return "DECIMAL(" + precision + "," + scale + ")";
    }
    return switch (type instanceof Scalar scalar ? scalar : Scalar.ANY) {
      case ANY -> null;
      case BOOLEAN -> "BOOLEAN";
      case STRING, DURATION_TEXT -> "VARCHAR";
      case INT32 -> "INTEGER";
      case INT64 -> "BIGINT";
      case UINT32 -> "UINTEGER";
      case UINT64 -> "UBIGINT";
      case FLOAT -> "FLOAT";
      case DOUBLE -> "DOUBLE";
      case BYTES -> "BLOB";
      case DATE -> "DATE";
      case TIME_MILLIS, TIME_MICROS -> "TIME";
      case TIMESTAMP_MILLIS, TIMESTAMP_MICROS -> "TIMESTAMPTZ";
      case LOCAL_TIMESTAMP_MILLIS, LOCAL_TIMESTAMP_MICROS -> "TIMESTAMP";
      case TIMESTAMP_NANOS, LOCAL_TIMESTAMP_NANOS, TIMESTAMP_TEXT -> "TIMESTAMP_NS";
    };
  }

  /** Returns the node for a tree of {@link JsonValues}. */
  static Object of(ValueType type, Object json) {
    String sql = sqlOf(type);
    if (sql == null) {
      return json;
    }
    try {
      if (type.equals(Scalar.TIMESTAMP_TEXT)) {
        Instant time = Instant.parse(json.toString());
        // 64 bits of nanoseconds cover only the years 1678 to 2261.
        boolean fits = Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / 1_000_000_000 - 86_400;
        return new DeclaredScalar(type, fits ? sql : "TIMESTAMPTZ", json, json);
      }
      if (type.unitNanos() > 0 && json instanceof BigDecimal number) {
        return time(type, sql, number);
      }
      return new DeclaredScalar(
          type,
          sql,
          switch (sql) {
            case "BLOB" -> SqlText.blob(Base64.getDecoder().decode(json.toString()));
            case "VARCHAR" -> json instanceof Map ? JsonValues.toJson(json) : json.toString();
            default -> json;
          },
          json);
    } catch (ArithmeticException | DateTimeException _) {
      return JsonValues.Unreadable.VALUE;
    }
  }

  private static DeclaredScalar time(ValueType type, String sql, BigDecimal number) {
    BigDecimal nanos = number.multiply(BigDecimal.valueOf(type.unitNanos()));
    BigDecimal seconds = nanos.movePointLeft(9);
    String text;
    if (sql.equals("TIME")) {
      text = LocalTime.ofNanoOfDay(nanos.longValueExact()).toString();
    } else if (seconds.compareTo(FIRST_SECOND) < 0 || seconds.compareTo(LAST_SECOND) > 0) {
      text = number.signum() < 0 ? "-infinity" : "infinity";
    } else {
      long whole = seconds.longValue();
      text =
          Instant.ofEpochSecond(
                  whole, seconds.subtract(BigDecimal.valueOf(whole)).movePointRight(9).longValue())
              .toString()
              .replace("+", "");
    }
    boolean overflows = sql.equals("TIMESTAMP_NS") && Math.abs(nanos.doubleValue()) > 9.2e18;
    return new DeclaredScalar(type, overflows ? "TIMESTAMPTZ" : sql, text, number);
  }

  boolean isInstant() {
    return sql.equals("DATE") || sql.startsWith("TIMESTAMP");
  }

  boolean isFloating() {
    return sql.equals("FLOAT") || sql.equals("DOUBLE");
  }
}
