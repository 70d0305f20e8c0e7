package dev.funes.cli.perf;

/** A clock that advances only on a wait or an explicit call. Not thread-safe. */
final class FakeClock implements PerfClock {
  private final long oversleepNanos;
  private long nowNanos;

  /** Every wait overshoots by {@code oversleepNanos}. */
  FakeClock(long nowNanos, long oversleepNanos) {
    this.nowNanos = nowNanos;
    this.oversleepNanos = oversleepNanos;
  }

  void advance(long nanos) {
    nowNanos += nanos;
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public void waitUntil(long nanos) {
    if (nanos - nowNanos > 0) {
      nowNanos = nanos + oversleepNanos;
    }
  }
}
