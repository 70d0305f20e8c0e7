package dev.funes.concurrent;

import dev.funes.io.Pace;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits background work to a rate of bytes, for all threads together. {@link #close} ends the work
 * without an interrupt, which would close a file channel that the thread is using. Thread-safe.
 */
public final class Pacer implements Pace {
  /** The rate that never waits. */
  public static final long NO_LIMIT = 0;

  /** A shorter sleep would be too imprecise, so it is added to the next one. */
  private static final long SLEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

  private final long bytesPerSecond;
  private final long burstNanos;
  private final LongSupplier nanoTime;

  // Guarded by this.
  private long dueNanos; // When the rate allows all bytes counted so far.
  private boolean closed;

  /** Creates a pacer that credits idle time up to {@code burst}. */
  public Pacer(long bytesPerSecond, Duration burst) {
    this(bytesPerSecond, burst, System::nanoTime);
  }

  Pacer(long bytesPerSecond, Duration burst, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.burstNanos = burst.toNanos();
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong();
  }

  @Override
  public void spent(long bytes) throws InterruptedException {
    sleepNanos(reserve(bytes, bytesPerSecond));
  }

  /** Counts bytes at the caller's own rate, and returns how many nanoseconds it must wait. */
  public synchronized long reserve(long bytes, long bytesPerSecond) {
    if (bytesPerSecond == NO_LIMIT || bytes == 0) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    dueNanos = now + Math.max(dueNanos - now, -burstNanos) + (long) (bytes * 1e9 / bytesPerSecond);
    return Math.max(0, dueNanos - now);
  }

  /** Discards the wait that cancelled work has left behind. */
  public synchronized void reset() {
    dueNanos = nanoTime.getAsLong();
  }

  /** Sleeps in a way that {@link #close} can end. */
  public void sleepMillis(long millis) throws InterruptedException {
    sleepNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Makes every current and later wait throw {@link InterruptedException}. */
  public synchronized void close() {
    closed = true;
    notifyAll();
  }

  private synchronized void sleepNanos(long nanos) throws InterruptedException {
    long end = nanoTime.getAsLong() + nanos;
    for (long left = nanos; !closed && left > SLEEP_NANOS_MIN; left = end - nanoTime.getAsLong()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    if (closed) {
      throw new InterruptedException("the node is shutting down");
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
