package dev.funes.replication;

import dev.funes.io.Pace;
import java.util.concurrent.TimeUnit;

/**
 * Limits background work to a steady rate of bytes. {@link #close} ends it rather than an
 * interrupt, which would close a file channel that the thread is using. Thread-safe.
 */
public final class SteadyPace implements Pace {
  /** A shorter sleep would be too imprecise. */
  private static final long NAP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

  private final long bytesPerSecond;
  private long nextNanos = System.nanoTime();
  private boolean closed;

  public SteadyPace(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  @Override
  public synchronized void spent(long bytes) throws InterruptedException {
    long now = System.nanoTime();
    if (nextNanos - now < 0) {
      nextNanos = now; // Unused time gives no credit.
    }
    nextNanos += (long) (bytes * 1e9 / bytesPerSecond);
    sleepUntil(nextNanos);
  }

  public synchronized void sleepMillis(long millis) throws InterruptedException {
    sleepUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private void sleepUntil(long nanos) throws InterruptedException {
    long left = nanos - System.nanoTime();
    while (!closed && left > NAP_NANOS_MIN) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left = nanos - System.nanoTime();
    }
    if (closed) {
      throw new InterruptedException("the node is shutting down");
    }
  }

  public synchronized void close() {
    closed = true;
    notifyAll();
  }
}
