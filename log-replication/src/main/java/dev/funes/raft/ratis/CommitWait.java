package dev.funes.raft.ratis;

import java.util.function.LongSupplier;

/**
 * Knows for how long a raft group has had entries to commit and has not committed any of them.
 * Thread-safe.
 */
final class CommitWait {

  private final LongSupplier nanoTime;
  private boolean waiting;
  private long sinceCommitted;
  private long sinceNanos;

  CommitWait(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * That long, as far as the calls have seen it: there should be one for each entry and each
   * commit.
   *
   * @param committed index of the last entry that is committed
   * @param last index of the last entry
   */
  synchronized long nanos(long committed, long last) {
    if (last <= committed) {
      waiting = false;
      return 0;
    }
    long now = nanoTime.getAsLong();
    if (!waiting || committed != sinceCommitted) {
      waiting = true;
      sinceCommitted = committed;
      sinceNanos = now;
    }
    return now - sinceNanos;
  }
}
