package dev.funes.replication.propose;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the large appends of a raft group put up with while others append little, through any raft
 * group of the node: these share its processors and its disk. Entries are smaller then, the more so
 * when the little comes through the same raft group, where it waits for them. Each that is full is
 * followed by as long without large appends as it was under way. One that is not, or that a large
 * batch makes larger, is followed by less or more in proportion.
 *
 * <p>One thread at a time.
 */
public final class Restraint {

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

  public Restraint(Supplier<Others> others, LongSupplier nanos) {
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
