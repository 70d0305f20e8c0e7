package dev.funes.cli.perf;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the first and last arrival and the longest gap across all workers. An arrival is an
 * acknowledged or received record. Thread-safe.
 */
final class ArrivalTimes {
  /**
   * The minimum interval between updates of shared state, and so the precision of a gap. The last
   * arrival is exact because each worker tracks its own.
   */
  private static final long RESOLUTION_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private static final long NONE = Long.MIN_VALUE;

  private final long startNanos;
  private final AtomicLong previousNanos;
  private final AtomicLong longestGapNanos = new AtomicLong();
  private final AtomicLong firstNanos = new AtomicLong(NONE);
  private final AtomicLong lastNanos;

  ArrivalTimes(long startNanos) {
    this.startNanos = startNanos;
    this.previousNanos = new AtomicLong(startNanos);
    this.lastNanos = new AtomicLong(startNanos);
  }

  /** Records an arrival. Called for every record. */
  void at(long nanos) {
    long previous = previousNanos.getOpaque();
    if (nanos - previous > RESOLUTION_NANOS && previousNanos.compareAndSet(previous, nanos)) {
      longestGapNanos.accumulateAndGet(nanos - previous, Math::max);
    }
  }

  /** Records a failure. The wait for it counts as a gap, even if no arrival ever ends it. */
  void failedAt(long nanos) {
    longestGapNanos.accumulateAndGet(nanos - previousNanos.get(), Math::max);
  }

  /** Records a worker's first arrival. */
  void first(long nanos) {
    firstNanos.accumulateAndGet(
        nanos, (before, now) -> before == NONE || now - before < 0 ? now : before);
  }

  /** Records a worker's latest arrival. */
  void last(long nanos) {
    lastNanos.accumulateAndGet(nanos, (before, now) -> now - before > 0 ? now : before);
  }

  /** Returns the latest arrival as of the last drain, or the start time if there was none. */
  long lastNanos() {
    return lastNanos.get();
  }

  /** Returns the time from the start to the first arrival, or -1 if there was none. */
  long untilFirstNanos() {
    long first = firstNanos.get();
    return first == NONE ? -1 : first - startNanos;
  }

  /** Returns the longest gap between arrivals, including the one before the first arrival. */
  long longestGapNanos() {
    return longestGapNanos.get();
  }
}
