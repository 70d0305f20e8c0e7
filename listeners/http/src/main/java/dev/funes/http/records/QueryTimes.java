package dev.funes.http.records;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Parses the times in query parameters. */
final class QueryTimes {
  private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}(ms)?");
  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,15}(\\.[0-9]{1,9})?s");
  private static final Pattern AGO = Pattern.compile("-([0-9]{1,9}(ms|[smhdw])){1,6}");
  private static final Pattern DURATION_PART = Pattern.compile("([0-9]+)([a-z]+)");
  private static final Pattern ZONED = Pattern.compile("[^T]*+T[^Z+-]*+[Z+-].*");

  private QueryTimes() {}

  /** Returns milliseconds since the epoch; empty if the text is not a time, or is before 1970. */
  static OptionalLong parse(String text, long nowMillis) {
    if (MILLIS.matcher(text).matches()) {
      return OptionalLong.of(Long.parseLong(text.replace("ms", "")));
    }
    if (SECONDS.matcher(text).matches()) {
      return OptionalLong.of(new BigDecimal(text.replace("s", "")).movePointRight(3).longValue());
    }
    if (AGO.matcher(text).matches()) {
      long ago =
          DURATION_PART
              .matcher(text)
              .results()
              .mapToLong(part ->
                  Long.parseLong(part.group(1)) * unit(part.group(2)).getDuration().toMillis())
              .sum();
      return OptionalLong.of(Math.max(0, nowMillis - ago));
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

  private static ChronoUnit unit(String letter) {
    return switch (letter) {
      case "ms" -> ChronoUnit.MILLIS;
      case "s" -> ChronoUnit.SECONDS;
      case "m" -> ChronoUnit.MINUTES;
      case "h" -> ChronoUnit.HOURS;
      case "w" -> ChronoUnit.WEEKS;
      default -> ChronoUnit.DAYS;
    };
  }
}
