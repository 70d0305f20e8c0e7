package dev.funes.cli.sql;

import java.math.BigDecimal;

/** Finds a SQL type that loses no digit of any number that it was given. Not thread-safe. */
final class NumberRange {
  static final int DIGITS_MAX = 38;
  private static final int LONG_DIGITS = 18;
  private static final int DOUBLE_DIGITS = 15;
  private static final int DOUBLE_EXPONENT = 290;
  private static final int DOUBLE_PRINTED_DIGITS = 17;
  private static final int MONEY_SCALE_MAX = 4;

  private long integerDigits;
  private int scale;
  private int precision;
  private boolean exceedsLong;
  private boolean exceedsDouble;

  static long integerDigits(BigDecimal number) {
    return number.signum() == 0 ? 0 : (long) number.precision() - number.scale();
  }

  void add(BigDecimal number) {
    long digits = integerDigits(number);
    integerDigits = Math.max(integerDigits, digits);
    scale = Math.max(scale, number.scale());
    precision = Math.max(precision, number.precision());
    if (!exceedsLong && digits > LONG_DIGITS) {
      exceedsLong = digits > LONG_DIGITS + 1 || number.toBigInteger().bitLength() >= Long.SIZE;
    }
    exceedsDouble = exceedsDouble || !fitsDouble(number);
  }

  /** Whether the nearest double prints as this number. */
  static boolean fitsDouble(BigDecimal number) {
    if (number.precision() <= DOUBLE_DIGITS && Math.abs(integerDigits(number)) <= DOUBLE_EXPONENT) {
      return true;
    }
    double nearest = number.doubleValue();
    return Double.isFinite(nearest) && BigDecimal.valueOf(nearest).compareTo(number) == 0;
  }

  /** Whether the numbers are exact here, but look like the results of floating-point arithmetic. */
  boolean looksFloating() {
    return scale > MONEY_SCALE_MAX
        && precision <= DOUBLE_PRINTED_DIGITS
        && sql().startsWith("DECIMAL");
  }

  String sql() {
    if (scale == 0 && !exceedsLong) {
      return "BIGINT";
    }
    if (integerDigits + scale <= DIGITS_MAX) {
      return "DECIMAL(" + DIGITS_MAX + "," + scale + ")";
    }
    return exceedsDouble ? "VARCHAR" : "DOUBLE";
  }

  boolean fitsDouble() {
    return !exceedsDouble;
  }
}
