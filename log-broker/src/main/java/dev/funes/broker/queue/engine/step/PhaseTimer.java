package dev.funes.broker.queue.engine.step;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the time of a step's phase, because a few bytes can be slow to decode or to filter. */
public final class PhaseTimer {
  private static final long PHASE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final LongSupplier nanos;
  private final int untimedReads;
  private long startNanos;
  private int reads;

  /** A phase may make the given number of reads and one more, however long they take. */
  public PhaseTimer(LongSupplier nanos, int untimedReads) {
    this.nanos = nanos;
    this.untimedReads = untimedReads;
  }

  void restart() {
    startNanos = nanos.getAsLong();
    reads = 0;
  }

  void countRead() {
    reads++;
  }

  boolean isOver() {
    return reads > untimedReads && nanos.getAsLong() - startNanos > PHASE_NANOS;
  }
}
