package dev.funes.cli.common;

import dev.funes.cli.format.TimeFormat;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations such as {@code 10s} or {@code 7d} from options. */
public final class DurationConverter implements ITypeConverter<Duration> {
  // Deadlines are kept in nanoseconds, which overflow after 292 years.
  private static final Duration MAX = Duration.ofDays(100_000);

  @Override
  public Duration convert(String text) {
    try {
      Duration duration = TimeFormat.parseDuration(text);
      if (duration.compareTo(MAX) > 0) {
        throw new TypeConversionException(
            "'%s' is too long: the limit is %dd".formatted(text, MAX.toDays()));
      }
      return duration;
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
