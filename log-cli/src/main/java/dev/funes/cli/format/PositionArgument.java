package dev.funes.cli.format;

import dev.funes.cli.format.TimeReadings.Reading;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * A position in a partition: {@code start} (or {@code earliest}, {@code beginning}), {@code end}
 * (or {@code latest}), {@code N}, {@code -N}, {@code @timestamp} or {@code @-1h}. Every command
 * that takes an offset uses this syntax.
 */
public sealed interface PositionArgument {
  /** The oldest retained record. */
  record Start() implements PositionArgument {}

  /** After the last record. */
  record End() implements PositionArgument {}

  /** An absolute offset. */
  record At(long offset) implements PositionArgument {
    /**
     * Rejects an offset that looks like a recent time typed without its {@code @}. Call this only
     * for an offset beyond the end of the log, since real offsets can be as large.
     *
     * @throws IllegalArgumentException with one line for the user
     */
    public void requireNotATime(InstantSource clock) {
      List<Reading> readings = new ArrayList<>(TimeReadings.of(offset));
      readings.add(Reading.ofMillis(offset));
      for (Reading reading : readings) {
        if (reading.isNear(clock.millis())) {
          throw new IllegalArgumentException(
              "'%d' is beyond the end of the log as an offset, and looks like a time: write %s"
                  .formatted(offset, reading.describe()));
        }
      }
    }
  }

  /** A number of records before the end, clamped to the log start. */
  record BeforeEnd(long count) implements PositionArgument {}

  /** The first record stamped at or after this time, in milliseconds since 1970-01-01 UTC. */
  record AtTime(long timestampMillis) implements PositionArgument {}

  /** Describes the syntax in error messages. */
  String LANGUAGE =
      "start, end, an offset, -N for the last N records, @timestamp, or @-1h for an hour ago";

  /**
   * Parses a position.
   *
   * @throws IllegalArgumentException with one line for the user
   */
  static PositionArgument parse(String text, InstantSource clock) {
    if (text.equals("start") || text.equals("earliest") || text.equals("beginning")) {
      return new Start();
    }
    if (text.equals("end") || text.equals("latest")) {
      return new End();
    }
    if (text.startsWith("@")) {
      return new AtTime(TimeFormat.parseTimestamp(text.substring(1), clock));
    }
    boolean beforeEnd = text.startsWith("-");
    String number = beforeEnd ? text.substring(1) : text;
    if (!number.isEmpty() && number.chars().allMatch(c -> c >= '0' && c <= '9')) {
      try {
        long parsed = Long.parseLong(number);
        return beforeEnd ? new BeforeEnd(parsed) : new At(parsed);
      } catch (NumberFormatException e) {
        // Too large for an offset; reported below.
      }
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a position in a log: use " + LANGUAGE);
  }
}
