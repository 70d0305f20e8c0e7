package dev.funes.concurrent;

/** Delays that start at a minimum, and double up to a maximum. The caller chooses the unit. */
public record Backoff(long min, long max) {
  public Backoff {
    if (min < 1 || max < min || max > Long.MAX_VALUE / 2) {
      throw new IllegalArgumentException(
          "a backoff needs 1 <= min <= max < 2^62, was " + min + " to " + max);
    }
  }

  /** Returns the delay that follows another one, or the first delay if that is 0. */
  public long next(long previous) {
    return Math.clamp(2 * previous, min, max);
  }

  /** Returns the delay after a number of failures in a row, counted from 1. */
  public long afterFailures(int failures) {
    long delay = min;
    for (int i = 1; i < failures && delay < max; i++) {
      delay = next(delay);
    }
    return delay;
  }
}
