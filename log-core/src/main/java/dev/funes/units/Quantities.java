package dev.funes.units;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes and durations. Digits may be grouped with underscores, and a number with a unit may
 * have a fraction. The result is empty if the text is malformed or the value exceeds a long.
 */
public final class Quantities {
  private static final String NUMBER = "(\\d[\\d_]{0,39}+(?:\\.\\d{1,20}+)?)";
  private static final Pattern SIZE =
      Pattern.compile(NUMBER + " ?(?:([kmgt])i?b?|b|bytes?)?", Pattern.CASE_INSENSITIVE);
  private static final Pattern DURATION_PART =
      Pattern.compile(NUMBER + " ?([a-zA-Z]+)(?: (?=\\d))?");
  private static final long DAY_MILLIS = 86_400_000;

  private Quantities() {}

  /**
   * Parses a size such as {@code 1_000_000}, {@code 64MiB}, {@code 1g} or {@code 1.5 GB}. Every
   * unit is a power of 1024, and a fraction of a byte is dropped.
   */
  public static OptionalLong bytes(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    String unit = size.group(2);
    if (unit == null && size.group(1).contains(".")) {
      return OptionalLong.empty(); // 1.000 may mean one or a thousand
    }
    int power = unit == null ? 0 : "kmgt".indexOf(unit.toLowerCase(Locale.ROOT)) + 1;
    return toLong(scaled(size.group(1), 1L << (10 * power)));
  }

  /**
   * Parses a duration such as {@code 500ms}, {@code 1h30m}, {@code 1.5h} or {@code 7 days} into
   * milliseconds. The unit is required.
   */
  public static OptionalLong millis(String text) {
    Matcher part = DURATION_PART.matcher(text);
    BigDecimal millis = BigDecimal.ZERO;
    int at = 0;
    do {
      long unit = part.region(at, text.length()).lookingAt() ? unitMillis(part.group(2)) : 0;
      if (unit == 0) {
        return OptionalLong.empty();
      }
      millis = millis.add(scaled(part.group(1), unit));
      at = part.end();
    } while (at < text.length());
    boolean whole = millis.stripTrailingZeros().scale() <= 0;
    return whole ? toLong(millis) : OptionalLong.empty();
  }

  /** Returns 0 for an unknown unit, and for M, which may mean months. */
  private static long unitMillis(String unit) {
    return switch (unit.equals("M") ? unit : unit.toLowerCase(Locale.ROOT)) {
      case "ms", "millis", "millisecond", "milliseconds" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1_000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> DAY_MILLIS;
      case "w", "week", "weeks" -> 7 * DAY_MILLIS;
      default -> 0;
    };
  }

  private static BigDecimal scaled(String number, long unit) {
    return new BigDecimal(number.replace("_", "")).multiply(BigDecimal.valueOf(unit));
  }

  private static OptionalLong toLong(BigDecimal value) {
    return value.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
        ? OptionalLong.empty()
        : OptionalLong.of(value.longValue());
  }
}
