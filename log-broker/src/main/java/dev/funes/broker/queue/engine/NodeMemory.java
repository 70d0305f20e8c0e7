package dev.funes.broker.queue.engine;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of all queues on a node. Each state machine reports its use after a step, so
 * concurrent steps can exceed a limit by their own size. Thread-safe.
 */
final class NodeMemory {
  /**
   * A record in a range of its own takes about 200 bytes, so windows fill a fifth of a large heap
   * at most.
   */
  static final long WINDOW_RECORDS_MAX = Math.max(500_000, Runtime.getRuntime().maxMemory() >> 10);

  /** A record that is ordered by key needs as much memory as this many others. */
  static final int ORDERED_WEIGHT = 2;

  private static final long DELIVERY_BYTES_MAX = 32 << 20;
  private static final long CACHE_BYTES_MAX = 32 << 20;

  private final AtomicLong windowRecords = new AtomicLong();
  private final AtomicLong deliveryBytes = new AtomicLong();
  private final AtomicLong cacheBytes = new AtomicLong();

  /** One state machine's share of one total. Not thread-safe. */
  static final class Share {
    private final AtomicLong total;
    private final long totalMax;
    private long used;

    private Share(AtomicLong total, long totalMax) {
      this.total = total;
      this.totalMax = totalMax;
    }

    /** Returns the node's remaining capacity, which is negative if it is over the limit. */
    long capacity() {
      return totalMax - total.get();
    }

    void set(long amount) {
      if (amount != used) {
        total.addAndGet(amount - used);
        used = amount;
      }
    }
  }

  /** Records in windows. */
  Share window() {
    return new Share(windowRecords, WINDOW_RECORDS_MAX);
  }

  /** Bytes of records in responses that wait for their step. */
  Share deliveries() {
    return new Share(deliveryBytes, DELIVERY_BYTES_MAX);
  }

  /** Bytes of decoded records that are kept between steps. */
  Share cache() {
    return new Share(cacheBytes, CACHE_BYTES_MAX);
  }
}
