package dev.funes.cli.format;

import dev.funes.cli.format.TimeReadings.Reading;
import dev.funes.units.Quantities;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Points in time and durations as users write them. */
public final class TimeFormat {
  private static final long DAY_MILLIS = 86_400_000;
  private static final Pattern EPOCH = Pattern.compile("(\\d+)(ms)?");
  private static final Pattern EPOCH_SECONDS = Pattern.compile("(\\d+(?:\\.\\d+)?)s");
  private static final Pattern DATE_AND_TIME =
      Pattern.compile(
          "(?<date>[+-]?\\d{4,}-\\d\\d-\\d\\d)"
              + "(?:(?:T| +)(?<time>[\\d:.,]+) *(?<zone>Z|UTC|[+-][\\d:]+)?)?",
          Pattern.CASE_INSENSITIVE);

  private TimeFormat() {}

  /**
   * Reads a point in time: ISO-8601 (UTC unless it has a zone), a number with {@code s} or {@code
   * ms} since the epoch, or a duration with a leading minus, which counts back from now. A bare
   * number is epoch milliseconds, and is rejected if it looks like another kind of time.
   *
   * @return milliseconds since 1970-01-01 UTC
   * @throws IllegalArgumentException with one line for the user
   */
  public static long parseTimestamp(String text, InstantSource clock) {
    String time = text.strip();
    if (isRelative(time)) {
      return clock.millis() - parseDuration(time.substring(1)).toMillis();
    }
    try {
      return parseAbsolute(time);
    } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
      throw new IllegalArgumentException(
          ("'%s' is not a valid time: use @2026-01-31, @2026-01-31T12:00:00Z, @1769860800s,"
                  + " @1769860800000ms, or @-1h for an hour ago")
              .formatted(text),
          e);
    }
  }

  /** True if {@link #parseTimestamp} counts this text back from now. */
  public static boolean isRelative(String text) {
    return text.strip().startsWith("-");
  }

  private static long parseAbsolute(String text) {
    Matcher epoch = EPOCH.matcher(text);
    if (epoch.matches()) {
      long millis = Long.parseLong(epoch.group(1));
      if (epoch.group(2) == null) {
        requireUnambiguous(millis);
      }
      return millis;
    }
    Matcher seconds = EPOCH_SECONDS.matcher(text);
    if (seconds.matches()) {
      return new BigDecimal(seconds.group(1)).movePointRight(3).toBigInteger().longValueExact();
    }
    return parseDateAndTime(text);
  }

  private static void requireUnambiguous(long millis) {
    List<Reading> others = TimeReadings.of(millis);
    if (!others.isEmpty()) {
      throw new IllegalArgumentException(
          "'@%d' is ambiguous: write %s, or %s"
              .formatted(
                  millis,
                  others.stream().map(Reading::describe).collect(Collectors.joining(", ")),
                  Reading.ofMillis(millis).describe()));
    }
  }

  private static long parseDateAndTime(String text) {
    Matcher parts = DATE_AND_TIME.matcher(text);
    if (!parts.matches()) {
      throw new DateTimeException("expected a date, was " + text);
    }
    String time = parts.group("time");
    String zone = parts.group("zone");
    return LocalDate.parse(parts.group("date"))
        .atTime(time == null ? LocalTime.MIDNIGHT : LocalTime.parse(time.replace(',', '.')))
        .atZone(zone == null ? ZoneOffset.UTC : ZoneId.of(zone.toUpperCase(Locale.ROOT)))
        .toInstant()
        .toEpochMilli();
  }

  /**
   * Reads a duration such as {@code 500ms}, {@code 10s}, {@code 1h30m} or {@code 7d}.
   *
   * @throws IllegalArgumentException with one line for the user
   */
  public static Duration parseDuration(String text) {
    long millis =
        Quantities.millis(text)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "'"
                        + text
                        + "' is not a duration: use a number with ms, s, m, h, d or w, such as 1h30m"));
    return Duration.ofMillis(millis);
  }

  /** Prints a duration the way {@link #parseDuration} reads it, exactly. */
  public static String printDuration(long millis) {
    if (millis == 0) {
      return "0s";
    }
    StringBuilder out = new StringBuilder();
    long rest = millis;
    long[] units = {DAY_MILLIS, 3_600_000, 60_000, 1_000, 1};
    String[] names = {"d", "h", "m", "s", "ms"};
    for (int i = 0; i < units.length; i++) {
      if (rest >= units[i]) {
        out.append(rest / units[i]).append(names[i]);
        rest %= units[i];
      }
    }
    return out.toString();
  }

  /** Prints a point in time as ISO-8601 in UTC. */
  public static String printTimestamp(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
