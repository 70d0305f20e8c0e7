package dev.funes.http.records;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the times in query parameters. */
final class QueryTimes {
  private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");
  private static final Pattern AGO = Pattern.compile("-([0-9]{1,9})([smhd])");
  private static final Pattern ZONED = Pattern.compile("[^T]*+T[^Z+-]*+[Z+-].*");

  private QueryTimes() {}

  /** Returns milliseconds since the epoch; empty if the text is not a time, or is before 1970. */
  static OptionalLong parse(String text, long nowMillis) {
    if (MILLIS.matcher(text).matches()) {
      return OptionalLong.of(Long.parseLong(text));
    }
    Matcher ago = AGO.matcher(text);
    if (ago.matches()) {
      return OptionalLong.of(
          Math.max(0, nowMillis - unit(ago.group(2)).toMillis(Long.parseLong(ago.group(1)))));
    }
    try {
      long millis = instant(text).toEpochMilli();
      return millis < 0 ? OptionalLong.empty() : OptionalLong.of(millis);
    } catch (DateTimeException | ArithmeticException e) {
      return OptionalLong.empty();
    }
  }

  private static Instant instant(String text) {
    // The plus sign of a zone arrives as a space unless the client has escaped it.
    String time =
        text.toUpperCase(Locale.ROOT).replaceFirst("^([0-9-]{10}) ", "$1T").replace(' ', '+');
    if (!time.contains("T")) {
      return LocalDate.parse(time).atStartOfDay().toInstant(ZoneOffset.UTC);
    }
    return ZONED.matcher(time).matches()
        ? OffsetDateTime.parse(time).toInstant()
        : LocalDateTime.parse(time).toInstant(ZoneOffset.UTC);
  }

  private static TimeUnit unit(String letter) {
    return switch (letter) {
      case "s" -> TimeUnit.SECONDS;
      case "m" -> TimeUnit.MINUTES;
      case "h" -> TimeUnit.HOURS;
      default -> TimeUnit.DAYS;
    };
  }
}
