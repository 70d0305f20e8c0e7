package dev.funes.raft.ratis;

import java.util.function.LongSupplier;

/**
 * Measures how long a Raft group has had uncommitted entries without commit progress. Thread-safe.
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
   * Returns the current wait. It is accurate only if called for each entry and each commit.
   *
   * @param committed the commit index
   * @param last the last index in the log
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
