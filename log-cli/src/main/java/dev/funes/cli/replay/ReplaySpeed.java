package dev.funes.cli.replay;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The speed of a replay relative to the record timestamps.
 *
 * @param factor 1 for the original rate, or infinity for no delay
 */
record ReplaySpeed(double factor) {
  private static final Pattern MULTIPLE = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)x");

  static ReplaySpeed parse(String text) {
    if (text.equals("max")) {
      return new ReplaySpeed(Double.POSITIVE_INFINITY);
    }
    Matcher multiple = MULTIPLE.matcher(text);
    if (multiple.matches()) {
      double factor = Double.parseDouble(multiple.group(1));
      if (factor > 0) {
        return new ReplaySpeed(factor);
      }
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a speed: use max, or a multiple such as 1x, 10x or 0.5x");
  }

  /** Returns the delay from the first record to one with this timestamp. It is never negative. */
  Duration after(long firstMillis, long timestampMillis) {
    return Double.isInfinite(factor)
        ? Duration.ZERO
        : Duration.ofNanos((long) (1e6 * Math.max(0, timestampMillis - firstMillis) / factor));
  }
}
