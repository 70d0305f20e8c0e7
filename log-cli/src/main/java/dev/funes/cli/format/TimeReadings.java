package dev.funes.cli.format;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Finds the times, other than epoch milliseconds, that a bare number may stand for. */
final class TimeReadings {
  /**
   * One way to read a number.
   *
   * @param kind such as "epoch seconds"
   * @param spelling what to type to get this reading
   */
  record Reading(String kind, long millis, String spelling) {
    static Reading ofMillis(long millis) {
      return new Reading("epoch milliseconds", millis, "@" + millis + "ms");
    }

    /** Such as {@code @1798240000s for epoch seconds (2026-12-25T23:06:40Z)}. */
    String describe() {
      String time = TimeFormat.printTimestamp(millis);
      return spelling + " for " + kind + (spelling.endsWith(time) ? "" : " (" + time + ")");
    }

    /** True for the last ten years and the next one. */
    boolean isNear(long nowMillis) {
      return millis > nowMillis - Duration.ofDays(3_653).toMillis()
          && millis < nowMillis + Duration.ofDays(366).toMillis();
    }
  }

  private static final DateTimeFormatter COMPACT =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss", Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);
  private static final int COMPACT_DIGITS = 14;
  private static final Set<Integer> DATE_DIGITS = Set.of(8, 10, 12, COMPACT_DIGITS);
  private static final long YEAR_2000_MILLIS = Instant.parse("2000-01-01T00:00:00Z").toEpochMilli();
  private static final long YEAR_2100_MILLIS = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();

  private TimeReadings() {}

  /** The plausible readings, most likely first; empty for an ordinary number of milliseconds. */
  static List<Reading> of(long number) {
    List<Reading> readings = new ArrayList<>();
    String digits = Long.toString(number);
    if (DATE_DIGITS.contains(digits.length())) {
      addDate(digits, readings);
    }
    // 1973 to 2286 as seconds, but the first four months of 1970 as milliseconds.
    if (digits.length() == 9 || digits.length() == 10) {
      readings.add(new Reading("epoch seconds", number * 1_000, "@" + number + "s"));
    }
    addFraction("epoch microseconds", number / 1_000, readings);
    addFraction("epoch nanoseconds", number / 1_000_000, readings);
    return readings;
  }

  private static void addDate(String digits, List<Reading> readings) {
    try {
      Instant time =
          LocalDateTime.parse(digits + "0".repeat(COMPACT_DIGITS - digits.length()), COMPACT)
              .toInstant(ZoneOffset.UTC);
      if (time.toEpochMilli() >= 0 && time.toEpochMilli() < YEAR_2100_MILLIS) {
        readings.add(new Reading("the date", time.toEpochMilli(), "@" + time));
      }
    } catch (DateTimeException e) {
      // The digits are not a date, so there is no such reading.
    }
  }

  /** Only for this century: scripts use other huge numbers to mean "never". */
  private static void addFraction(String kind, long millis, List<Reading> readings) {
    if (millis >= YEAR_2000_MILLIS && millis < YEAR_2100_MILLIS) {
      readings.add(new Reading(kind, millis, "@" + millis + "ms"));
    }
  }
}
