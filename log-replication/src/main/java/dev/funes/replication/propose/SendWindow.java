package dev.funes.replication.propose;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The bytes that a Raft group may have in flight. The window is adjusted until a commit takes
 * {@link #DELAY_FACTOR} times the <em>base delay</em>, the time of a commit without data. Fsyncs
 * and round trips then take a tenth of the time, so a larger window would add little but latency.
 *
 * <p>The base delay is the shortest commit of the current and the previous period. Under bulk load
 * no commit is short, so a period then begins with a few <em>probes</em>: entries without large
 * commands. Periods follow the wall clock, so that Raft groups which share a disk probe together.
 * Otherwise each would count the others' data as base delay, and all windows would grow.
 *
 * <p>Not thread-safe.
 */
final class SendWindow {
  /** Smaller entries cost too much CPU time per byte. */
  static final int BYTES_MIN = 2 << 20;

  /** Stays below the queue of the Raft log, which blocks when it is full. */
  static final int BYTES_MAX = 16 << 20;

  static final int DELAY_FACTOR = 10;
  static final long PERIOD_MILLIS = 10_000;
  static final int PROBES_MIN = 2;
  private static final long PROBING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private final InstantSource clock;
  private final LongSupplier nanos;
  private int bytes = BYTES_MIN;
  private long period;
  private long shortestNanos = Long.MAX_VALUE;
  private long shortestBeforeNanos = Long.MAX_VALUE;
  private boolean probing;
  private int probesLeft;
  private long probesEndNanos;

  SendWindow(InstantSource clock, LongSupplier nanos) {
    this.nanos = nanos;
    this.clock = clock;
    this.period = clock.millis() / PERIOD_MILLIS;
  }

  int bytes() {
    return bytes;
  }

  /** Returns {@link Long#MAX_VALUE} before the first commit. */
  long baseNanos() {
    return Math.min(shortestNanos, shortestBeforeNanos);
  }

  boolean needsProbe() {
    return probing;
  }

  void stopProbing() {
    probing = false;
  }

  void probeSent() {
    probesLeft--;
  }

  /**
   * Adjusts the window by an entry's share of it, so that it at most doubles or halves in one
   * round.
   *
   * @param demandBytes that were queued or in flight, including this entry
   */
  void committed(long entryBytes, long tookNanos, long demandBytes) {
    long millis = clock.millis();
    if (millis / PERIOD_MILLIS != period) {
      period = millis / PERIOD_MILLIS;
      shortestBeforeNanos = shortestNanos;
      shortestNanos = Long.MAX_VALUE;
      // Probes that outlast a period end with it, or large commands would never be sent.
      probing = !probing && 2 * demandBytes > BYTES_MIN;
      probesLeft = PROBES_MIN;
      // After two commits, the other Raft groups have drained too.
      long startNanos = nanos.getAsLong() - TimeUnit.MILLISECONDS.toNanos(millis % PERIOD_MILLIS);
      probesEndNanos = startNanos + Math.min(2 * tookNanos, PROBING_NANOS_MAX);
    }
    probing = probing && (probesLeft > 0 || nanos.getAsLong() - probesEndNanos < 0);
    shortestNanos = Math.min(shortestNanos, tookNanos);
    double change = (double) DELAY_FACTOR * baseNanos() / Math.max(1, tookNanos) - 1;
    // A window that is mostly unused must not grow, or the next burst would flood the disk.
    double changeMax = 2 * demandBytes > bytes ? 1 : 0;
    long changeBytes = (long) (entryBytes * Math.clamp(change, -0.5, changeMax));
    bytes = Math.clamp(bytes + changeBytes, BYTES_MIN, BYTES_MAX);
  }
}
