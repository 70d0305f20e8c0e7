package dev.funes.broker.backup;

import java.util.concurrent.TimeUnit;

/** The rate that the uploads of a node share. Thread-safe. */
final class UploadRate {
  private long dueNanos = System.nanoTime();

  /** Counts uploaded bytes, and returns how many nanoseconds the caller must wait for them. */
  synchronized long waitNanos(long bytes, long bytesPerSecond) {
    if (bytesPerSecond == 0 || bytes == 0) {
      return 0;
    }
    long now = System.nanoTime();
    // The allowance covers the time that the upload itself took.
    long from = Math.max(dueNanos - now, -TimeUnit.MILLISECONDS.toNanos(500));
    dueNanos = now + from + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    return dueNanos - now;
  }

  /** Forgets what an abandoned upload still had to wait for. */
  synchronized void reset() {
    dueNanos = System.nanoTime();
  }
}
