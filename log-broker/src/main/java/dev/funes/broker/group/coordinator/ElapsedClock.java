package dev.funes.broker.group.coordinator;

import java.util.concurrent.TimeUnit;

/**
 * A monotonic clock that omits long pauses of the process. No heartbeat can be received during a
 * pause, so it must not expire sessions. Not thread-safe, and must be read at least once a second.
 */
public final class ElapsedClock {
  /** Any longer gap between two readings counts as a pause. */
  private static final int GAP_MILLIS_MAX = 1_000;

  private long elapsedMillis;
  private long checkedNanos = System.nanoTime();

  public long millis() {
    long now = System.nanoTime();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - checkedNanos);
    if (millis > GAP_MILLIS_MAX) {
      elapsedMillis += GAP_MILLIS_MAX;
      checkedNanos = now;
    } else {
      elapsedMillis += millis;
      checkedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }
    return elapsedMillis;
  }
}
