package dev.funes.raft.ratis;

import dev.funes.concurrent.Backoff;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long to delay entries that no commit waits for, so that several are sent together.
 * Sending several small entries at once takes hardly more CPU than sending one. Thread-safe.
 */
final class EntryCoalescer {

  /** Entries are sent immediately once this much is pending. */
  static final long BYTES_MAX = 256 << 10;

  /** The maximum delay. */
  static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** Stands for the time until a commit is late, if no commit is waiting. */
  static final long NO_COMMIT = Long.MAX_VALUE;

  /**
   * How long coalescing is suspended after a slow commit. It starts short, because the other
   * follower may only have paused briefly, and doubles each time a commit is slow again.
   */
  static final long SUSPEND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

  static final long SUSPEND_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private static final Backoff SUSPEND_NANOS = new Backoff(SUSPEND_NANOS_MIN, SUSPEND_NANOS_MAX);

  private final LongSupplier bytes;
  private final LongSupplier nanoTime;
  private long sentBytes;
  private long sinceNanos;
  private boolean delayStarted;
  private boolean behind = true;
  private boolean suspended;
  private long suspendedSinceNanos;
  private long suspendNanos = SUSPEND_NANOS_MIN;

  /**
   * @param bytes supplies the cumulative size of all proposed entries
   */
  EntryCoalescer(LongSupplier bytes, LongSupplier nanoTime) {
    this.bytes = bytes;
    this.nanoTime = nanoTime;
    this.sentBytes = bytes.getAsLong();
  }

  /**
   * Returns the time until the next check, or 0 if the pending entries must be sent now. The delay
   * starts with the first call after a send.
   *
   * @param needed true if none of the pending entries is known to be committed
   * @param untilLateNanos the time until the waiting commit is assumed to need them
   */
  synchronized long leftNanos(boolean needed, long untilLateNanos) {
    long now = nanoTime.getAsLong();
    if (!delayStarted) {
      delayStarted = true;
      sinceNanos = now;
    }
    if (suspended && now - suspendedSinceNanos >= suspendNanos) {
      suspended = false;
      suspendNanos = SUSPEND_NANOS.next(suspendNanos);
    }
    if (behind || suspended || bytes.getAsLong() - sentBytes >= BYTES_MAX) {
      return 0;
    }
    if (!needed) {
      suspendNanos = SUSPEND_NANOS_MIN;
    }
    if (untilLateNanos <= 0) {
      suspended = true;
      suspendedSinceNanos = now;
      return 0;
    }
    return Math.max(0, Math.min(NANOS_MAX - (now - sinceNanos), untilLateNanos));
  }

  /**
   * Records a send.
   *
   * @param all false if entries remain, in which case they are not delayed
   */
  synchronized void sent(boolean all) {
    sentBytes = bytes.getAsLong();
    delayStarted = false;
    behind = !all;
  }
}
