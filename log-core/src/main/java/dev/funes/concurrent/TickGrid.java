package dev.funes.concurrent;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Aligns the short pauses of periodic tasks, so that one wake-up serves all tasks that are due.
 * Thread-safe.
 */
public final class TickGrid {
  private static final long ALIGNED_MILLIS_MAX = 1_000;

  private final LongSupplier nanos;
  private final long originNanos;

  public TickGrid(LongSupplier nanos) {
    this.nanos = nanos;
    this.originNanos = nanos.getAsLong();
  }

  /**
   * Returns the length of a pause that starts now. One of up to a second ends at the nearest
   * multiple of its length, so it is up to half shorter or longer.
   */
  public long pauseNanos(long millis) {
    long pause = TimeUnit.MILLISECONDS.toNanos(millis);
    if (millis <= 0 || millis > ALIGNED_MILLIS_MAX) {
      return pause;
    }
    return pause + pause / 2 - (nanos.getAsLong() - originNanos + pause / 2) % pause;
  }
}
