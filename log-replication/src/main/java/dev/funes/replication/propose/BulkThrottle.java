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
  public enum Contention {
    NONE(Integer.MAX_VALUE),
    SAME_NODE(256 << 10),
    SAME_GROUP(64 << 10);

    final int entryBytesMax;

    Contention(int entryBytesMax) {
      this.entryBytesMax = entryBytesMax;
    }
  }

  /** A longer latency indicates a stall and says nothing about the node's throughput. */
  static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<Contention> contention;
  private final LongSupplier nanos;
  private long pauseEndNanos;

  public BulkThrottle(Supplier<Contention> contention, LongSupplier nanos) {
    this.contention = contention;
    this.nanos = nanos;
    this.pauseEndNanos = nanos.getAsLong();
  }

  /** Returns the current entry size limit, which is at most the configured one. */
  int entryBytesMax(int configured) {
    return Math.min(configured, contention.get().entryBytesMax);
  }

  /** Starts or extends the pause after an entry has completed. */
  void completed(long entryBytes, long tookNanos) {
    Contention now = contention.get();
    if (now != Contention.NONE) {
      long pauseNanos = tookNanos * entryBytes / now.entryBytesMax;
      pauseEndNanos += Math.max(0, Math.min(pauseNanos, PAUSE_NANOS_MAX) - pauseNanos());
    }
  }

  /** Returns the remaining pause for large appends; 0 or less if there is none. */
  long pauseNanos() {
    return pauseEndNanos - nanos.getAsLong();
  }
}
