package dev.funes.filter;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/**
 * Arithmetic and comparison for any mix of integers and decimals.
 *
 * <p>Integers are exact: a {@link Long} where that suffices, otherwise a {@link BigInteger}. An
 * operation with a decimal operand gives a {@link Double}. Not thread-safe.
 */
final class MixedArithmetic {
  /**
   * Bounds the cost of one operation. The longest number that JSON may have, 1,000 digits, fits.
   */
  private static final int INTEGER_BITS_MAX = 4_096;

  /** Every integer of at most this magnitude is exact as a double. */
  private static final double EXACT_MAX = (double) ((1L << 53) - 1);

  private final EvaluationBudget budget;

  MixedArithmetic(EvaluationBudget budget) {
    this.budget = budget;
  }

  Number add(Number a, Number b) {
    return compute(a, b, Math::addExact, BigInteger::add, Double::sum);
  }

  Number subtract(Number a, Number b) {
    return compute(a, b, Math::subtractExact, BigInteger::subtract, (x, y) -> x - y);
  }

  Number multiply(Number a, Number b) {
    return compute(a, b, Math::multiplyExact, BigInteger::multiply, (x, y) -> x * y);
  }

  Number divide(Number a, Number b) {
    if (b instanceof Long divisor && divisor == 0) {
      throw new ArithmeticException("division by zero"); // Also for a decimal dividend.
    }
    return compute(a, b, Math::divideExact, BigInteger::divide, (x, y) -> x / y);
  }

  Number remainder(Number a, Number b) {
    return compute(a, b, (x, y) -> x % y, BigInteger::remainder, (x, y) -> x % y);
  }

  private Number compute(
      Number a,
      Number b,
      LongBinaryOperator small,
      BinaryOperator<BigInteger> large,
      DoubleBinaryOperator decimal) {
    if (a instanceof Double || b instanceof Double) {
      return decimal.applyAsDouble(a.doubleValue(), b.doubleValue());
    }
    if (a instanceof Long x && b instanceof Long y) {
      try {
        return small.applyAsLong(x, y);
      } catch (ArithmeticException overflow) {
        // BigInteger takes over, and throws again for a zero divisor.
      }
    }
    BigInteger result = large.apply(exact(a), exact(b));
    if (result.bitLength() > INTEGER_BITS_MAX) {
      throw new ArithmeticException("the result has more than " + INTEGER_BITS_MAX + " bits");
    }
    return smallest(result);
  }

  /**
   * Compares exactly. The result is negative, zero or positive, or NaN if an operand is NaN, so
   * that comparing it with zero follows IEEE 754.
   */
  double compare(Number a, Number b) {
    if (a instanceof Long x && b instanceof Long y) {
      return Long.compare(x, y);
    }
    double x = a.doubleValue();
    double y = b.doubleValue();
    if (x != y) {
      return x - y; // Rounding never reverses an order.
    }
    if (Math.abs(x) <= EXACT_MAX || (a instanceof Double && b instanceof Double)) {
      return 0;
    }
    if (Double.isInfinite(x) && (a instanceof Double || b instanceof Double)) {
      return a instanceof Double ? x : -x;
    }
    return exact(a).compareTo(exact(b));
  }

  /** Returns the digits of a large integer. */
  String print(BigInteger integer) {
    return exact(integer).toString();
  }

  /** Converts a whole number, and charges for the slower arithmetic. */
  private BigInteger exact(Number number) {
    BigInteger integer =
        switch (number) {
          case BigInteger large -> large;
          case Long small -> BigInteger.valueOf(small);
          case Double decimal -> new BigDecimal(decimal).toBigInteger();
          default -> new BigInteger(number.toString()); // CEL's unsigned integer
        };
    budget.charge(8L * (Long.SIZE + integer.bitLength()));
    return integer;
  }

  /** Returns a Long if the integer fits into one. */
  static Number smallest(BigInteger integer) {
    return integer.bitLength() < Long.SIZE ? Long.valueOf(integer.longValue()) : integer;
  }
}
