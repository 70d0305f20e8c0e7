package dev.funes.replication.propose;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Throttles the large appends of a Raft group while low-volume producers write to any group on the
 * node, because they share its CPU and disk. Entries are kept smaller, and smaller still if those
 * producers write to the same group and queue behind them. After a full entry, large appends pause
 * for as long as that entry was in flight; after a smaller or larger entry, the pause is scaled in
 * proportion.
 *
 * <p>Not thread-safe.
 */
public final class BulkThrottle {

  /** Where low-volume producers write, relative to this Raft group. It limits the entry size. */
  public enum Others {
    NOWHERE(Integer.MAX_VALUE),
    BESIDE(256 << 10),
    HERE(64 << 10);

    final int entryBytesMax;

    Others(int entryBytesMax) {
      this.entryBytesMax = entryBytesMax;
    }
  }

  /** A longer latency indicates a stall and says nothing about the node's throughput. */
  static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<Others> others;
  private final LongSupplier nanos;
  private long pauseEndNanos;

  public BulkThrottle(Supplier<Others> others, LongSupplier nanos) {
    this.others = others;
    this.nanos = nanos;
    this.pauseEndNanos = nanos.getAsLong();
  }

  /** Returns the current entry size limit, which is at most the configured one. */
  int entryBytesMax(int otherwise) {
    return Math.min(otherwise, others.get().entryBytesMax);
  }

  /** Starts or extends the pause after an entry has completed. */
  void answered(long entryBytes, long tookNanos) {
    Others now = others.get();
    if (now != Others.NOWHERE) {
      long pauseNanos = tookNanos * entryBytes / now.entryBytesMax;
      pauseEndNanos += Math.max(0, Math.min(pauseNanos, PAUSE_NANOS_MAX) - pauseNanos());
    }
  }

  /** Returns the remaining pause for large appends; 0 or less if there is none. */
  long pauseNanos() {
    return pauseEndNanos - nanos.getAsLong();
  }
}
