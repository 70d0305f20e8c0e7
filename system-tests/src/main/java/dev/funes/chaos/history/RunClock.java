package dev.funes.chaos.history;

/**
 * The monotonic clock that all clients of a run share, so that the real-time order of operations is
 * exact. Thread-safe.
 */
public final class RunClock {
  private final long originNanos = System.nanoTime();
  private final long originMillis = System.currentTimeMillis();

  private RunClock() {}

  /** A clock that begins now. */
  public static RunClock started() {
    return new RunClock();
  }

  /** Nanoseconds since the run began. */
  public long nanos() {
    return System.nanoTime() - originNanos;
  }

  /** Returns the wall-clock start of the run, in epoch milliseconds. */
  public long originMillis() {
    return originMillis;
  }
}
