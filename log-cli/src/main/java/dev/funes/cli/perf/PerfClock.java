package dev.funes.cli.perf;

import java.util.concurrent.locks.LockSupport;

/** A monotonic clock that threads can wait on. Thread-safe. */
interface PerfClock {
  /** Nanoseconds from any fixed point, as {@link System#nanoTime} gives them. */
  long nanoTime();

  /** Waits until the given time. It may return early, so callers must recheck. */
  void waitUntil(long nanos);

  static PerfClock system() {
    return new PerfClock() {
      @Override
      public long nanoTime() {
        return System.nanoTime();
      }

      @Override
      public void waitUntil(long nanos) {
        // Park instead of spinning, because the nodes may need this core.
        LockSupport.parkNanos(this, nanos - System.nanoTime());
      }
    };
  }
}
