package dev.funes.schema;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;

/**
 * Parses the times of ISO 8601, also with a space in place of the T, as SQL prints them.
 * Thread-safe.
 */
public final class TimeText {
  private static final DateTimeFormatter FORMAT =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .optionalStart()
          .parseLenient()
          .appendOffset("+HH:mm", "Z")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private TimeText() {}

  /** A time without a zone is UTC. Throws {@link DateTimeException}. */
  public static Instant instant(String text) {
    TemporalAccessor time =
        FORMAT.parseBest(text.replace(' ', 'T'), OffsetDateTime::from, LocalDateTime::from);
    return time instanceof LocalDateTime local
        ? local.toInstant(ZoneOffset.UTC)
        : Instant.from(time);
  }

  /**
   * Returns the number of units that a date or time of this type has in the JSON form.
   *
   * @throws DateTimeException if the text is none of that type
   * @throws ArithmeticException if the type lacks the precision or the range
   */
  public static long units(ValueType type, String text) {
    Instant time =
        switch (type instanceof ValueType.Scalar scalar ? scalar : ValueType.Scalar.ANY) {
          case DATE -> LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
          case TIME_MILLIS, TIME_MICROS ->
              LocalTime.parse(text).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC);
          case LOCAL_TIMESTAMP_MILLIS, LOCAL_TIMESTAMP_MICROS, LOCAL_TIMESTAMP_NANOS ->
              LocalDateTime.parse(text.replace(' ', 'T')).toInstant(ZoneOffset.UTC);
          default -> instant(text);
        };
    return BigDecimal.valueOf(time.getEpochSecond())
        .movePointRight(9)
        .add(BigDecimal.valueOf(time.getNano()))
        .divide(BigDecimal.valueOf(type.unitNanos()), 0, RoundingMode.UNNECESSARY)
        .longValueExact();
  }
}
