package dev.funes.raft.node;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects that the heap is exhausted although no allocation has failed yet: the JVM spends its time
 * in garbage collections that free almost nothing. Such a node responds too late to be useful, and
 * could stay in that state for hours. One thread polls it regularly.
 */
final class HeapExhaustionDetector {

  static final long WINDOW_MILLIS = 20_000;

  /** G1 runs no full collection on a sufficient heap, but an operator may trigger a few. */
  static final int FULL_COLLECTIONS_MIN = 10;

  /** The minimum fraction of the window that is spent in collections. */
  static final double SHARE_MIN = 1.0 / 3;

  private static final Set<String> FULL =
      Set.of("G1 Old Generation", "MarkSweepCompact", "PS MarkSweep");

  /**
   * Garbage collection totals since the JVM started.
   *
   * @param fullCount the number of full collections
   * @param millis the time spent in all collections
   */
  record Collections(long fullCount, long millis) {
    static Collections ofThisProcess() {
      List<GarbageCollectorMXBean> beans = ManagementFactory.getGarbageCollectorMXBeans();
      return new Collections(
          beans.stream()
              .filter(bean -> FULL.contains(bean.getName()))
              .mapToLong(GarbageCollectorMXBean::getCollectionCount)
              .sum(),
          beans.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum());
    }
  }

  private final LongSupplier nanoTime;
  private long sinceNanos;
  private Collections before;

  HeapExhaustionDetector(LongSupplier nanoTime, Collections now) {
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
    this.before = now;
  }

  /** Returns true if a window has just ended, and the heap was exhausted during it. */
  boolean check(Collections now) {
    long nanos = nanoTime.getAsLong();
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos - sinceNanos);
    if (millis < WINDOW_MILLIS) {
      return false;
    }
    boolean exhausted =
        now.fullCount - before.fullCount >= FULL_COLLECTIONS_MIN
            && now.millis - before.millis >= millis * SHARE_MIN;
    sinceNanos = nanos;
    before = now;
    return exhausted;
  }
}
