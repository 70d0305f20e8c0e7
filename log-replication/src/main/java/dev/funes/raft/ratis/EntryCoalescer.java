package dev.funes.raft.ratis;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long to delay entries that no commit waits for, so that several are sent together.
 * Sending several small entries at once takes hardly more CPU than sending one. Thread-safe.
 */
final class EntryCoalescer {

  /** That much goes at once. */
  static final long BYTES_MAX = 256 << 10;

  /** The longest that anything waits. */
  static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** When somebody has waited for so long, it is needed after all. */
  static final long AWAITED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(4);

  /**
   * For so long nothing is held back then: one pause of the other follower is soon over. It doubles
   * each time that somebody waits again.
   */
  static final long HURRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

  static final long HURRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier bytes;
  private final LongSupplier nanoTime;
  private long sentBytes;
  private long sinceNanos;
  private boolean begun;
  private boolean timed;
  private boolean behind = true;
  private boolean hurried;
  private long hurriedSinceNanos;
  private long hurryNanos = HURRY_NANOS_MIN;

  /**
   * @param bytes how many there have ever been to hand on
   */
  EntryCoalescer(LongSupplier bytes, LongSupplier nanoTime) {
    this.bytes = bytes;
    this.nanoTime = nanoTime;
    this.sentBytes = bytes.getAsLong();
  }

  /**
   * When to ask again, at the latest; 0 when what there is has to go now. The time begins with the
   * first call after something was sent.
   *
   * @param needed whether all of it may be needed, as far as is known now
   * @param awaitedNanos for how long somebody has waited for something that some of it may bring
   */
  synchronized long leftNanos(boolean needed, long awaitedNanos) {
    long now = nanoTime.getAsLong();
    if (!begun) {
      begun = true;
      timed = false;
      sinceNanos = now;
    }
    if (hurried && now - hurriedSinceNanos >= hurryNanos) {
      hurried = false;
      hurryNanos = Math.min(2 * hurryNanos, HURRY_NANOS_MAX);
    }
    if (behind || hurried || bytes.getAsLong() - sentBytes >= BYTES_MAX) {
      return 0;
    }
    if (!needed) {
      hurryNanos = HURRY_NANOS_MIN;
    }
    if (awaitedNanos >= AWAITED_NANOS_MAX) {
      hurried = true;
      hurriedSinceNanos = now;
      return 0;
    }
    return Math.max(0, Math.min(NANOS_MAX - (now - sinceNanos), AWAITED_NANOS_MAX - awaitedNanos));
  }

  /** True once after something has begun to wait: somebody has to look again in time. */
  synchronized boolean beginTimer() {
    boolean first = !timed;
    timed = true;
    return first;
  }

  /**
   * Something was handed on.
   *
   * @param all whether nothing was left; until then nothing is held back
   */
  synchronized void sent(boolean all) {
    sentBytes = bytes.getAsLong();
    begun = false;
    behind = !all;
  }
}
