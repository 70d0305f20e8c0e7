package dev.funes.cli.format;

import dev.funes.cli.format.TimeReadings.Reading;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * A place in a partition, as users write it: {@code start} (or {@code earliest}, {@code
 * beginning}), {@code end} (or {@code latest}), {@code N}, {@code -N}, {@code @timestamp} or
 * {@code @-1h}. The same language everywhere a command takes an offset.
 */
public sealed interface PositionArgument {
  /** The first record that is still there. */
  record Start() implements PositionArgument {}

  /** After the last record. */
  record End() implements PositionArgument {}

  /** The record of this offset, from 0. */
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

  /** So many records before the end, at most to the start. */
  record BeforeEnd(long count) implements PositionArgument {}

  /** The first record stamped at or after this time, in milliseconds since 1970-01-01 UTC. */
  record AtTime(long timestampMillis) implements PositionArgument {}

  /** What to show users who wrote something else. */
  String LANGUAGE =
      "start, end, an offset, -N for the last N records, @timestamp, or @-1h for an hour ago";

  /**
   * Reads a place.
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
        // Greater than any offset: the message below.
      }
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a position in a log: use " + LANGUAGE);
  }
}
