package dev.funes.listener;

import java.util.concurrent.TimeUnit;

/** Measures how long a client has sent nothing. Only the event loop calls it. */
public final class InactivityTimer {
  private static final long TICK_NANOS =
      TimeUnit.MILLISECONDS.toNanos(ProtocolConnection.TICK_MILLIS);

  private long silentNanos;
  private long countedUntilNanos = System.nanoTime();

  /** The client has sent something, or cannot because the connection is not reading. */
  public void reset() {
    silentNanos = 0;
    countedUntilNanos = System.nanoTime();
  }

  /** Call this once in every {@link ProtocolConnection#tick}. */
  public boolean exceeds(long millis) {
    long now = System.nanoTime();
    // A check that comes late counts as one tick, because a pause of this node is not silence.
    silentNanos += Math.min(now - countedUntilNanos, TICK_NANOS);
    countedUntilNanos = now;
    return silentNanos > TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
