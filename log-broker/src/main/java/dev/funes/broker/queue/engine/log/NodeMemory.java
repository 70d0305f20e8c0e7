package dev.funes.broker.queue.engine.log;

import dev.funes.memory.HeapCaps;
import dev.funes.memory.SharedHeap;

/**
 * Limits the memory of all queues on a node. Each state machine reports its use after a step, so
 * concurrent steps can exceed a limit by their own size. Thread-safe.
 */
public final class NodeMemory {
  /** A record that is ordered by key needs as much memory as this many others. */
  public static final int ORDERED_WEIGHT = 2;

  private static final long DELIVERY_BYTES_MAX = 32 << 20;
  private static final long CACHE_BYTES_MAX = 32 << 20;

  private final SharedHeap.Use windowRecords;
  private final SharedHeap.Use deliveryBytes = SharedHeap.unshared(DELIVERY_BYTES_MAX);
  private final SharedHeap.Use cacheBytes = SharedHeap.unshared(CACHE_BYTES_MAX);

  public NodeMemory(SharedHeap heap) {
    this.windowRecords = heap.use(HeapCaps.OF_PROCESS.queueWindowRecords());
  }

  /** One state machine's share of one total. Not thread-safe. */
  public static final class Share {
    private final SharedHeap.Use total;
    private long used;

    private Share(SharedHeap.Use total) {
      this.total = total;
    }

    /** Returns the node's remaining capacity, which is negative if it is over the limit. */
    public long capacity() {
      return total.remaining();
    }

    public void set(long amount) {
      if (amount != used) {
        total.add(amount - used);
        used = amount;
      }
    }
  }

  /** Records in windows. */
  public Share window() {
    return new Share(windowRecords);
  }

  /** Bytes of records in responses that wait for their step. */
  public Share deliveries() {
    return new Share(deliveryBytes);
  }

  /** Bytes of decoded records that are kept between steps. */
  public Share cache() {
    return new Share(cacheBytes);
  }
}
