package dev.funes.broker.group.coordinator;

import java.util.concurrent.TimeUnit;

/**
 * Time in which the process ran: when it stood still, nobody could be heard, and so nobody was
 * silent. One thread, which must look often.
 */
public final class ElapsedClock {
  /** Between two looks; more is time in which the whole process stood still. */
  private static final int LATE_MILLIS_MAX = 1_000;

  private long elapsedMillis;
  private long checkedNanos = System.nanoTime();

  public long millis() {
    long now = System.nanoTime();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - checkedNanos);
    if (millis > LATE_MILLIS_MAX) {
      elapsedMillis += LATE_MILLIS_MAX;
      checkedNanos = now;
    } else {
      elapsedMillis += millis;
      checkedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }
    return elapsedMillis;
  }
}
