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
 * <p>One thread at a time.
 */
public final class BulkThrottle {

  /** Where others append little, as seen from a raft group, and what its entries gather then. */
  public enum Others {
    NOWHERE(Integer.MAX_VALUE),
    BESIDE(256 << 10),
    HERE(64 << 10);

    final int entryBytesMax;

    Others(int entryBytesMax) {
      this.entryBytesMax = entryBytesMax;
    }
  }

  /** An entry that was held up for longer says nothing about what the node is able to do. */
  static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<Others> others;
  private final LongSupplier nanos;
  private long pauseEndNanos;

  public BulkThrottle(Supplier<Others> others, LongSupplier nanos) {
    this.others = others;
    this.nanos = nanos;
    this.pauseEndNanos = nanos.getAsLong();
  }

  /** What an entry gathers, which may be so many bytes otherwise. */
  int entryBytesMax(int otherwise) {
    return Math.min(otherwise, others.get().entryBytesMax);
  }

  /** An entry of so many bytes has been answered, so long after it was sent. */
  void answered(long entryBytes, long tookNanos) {
    Others now = others.get();
    if (now != Others.NOWHERE) {
      long pauseNanos = tookNanos * entryBytes / now.entryBytesMax;
      pauseEndNanos += Math.max(0, Math.min(pauseNanos, PAUSE_NANOS_MAX) - pauseNanos());
    }
  }

  /** How long large appends have to stay away from now on; 0 or less when they may come. */
  long pauseNanos() {
    return pauseEndNanos - nanos.getAsLong();
  }
}
