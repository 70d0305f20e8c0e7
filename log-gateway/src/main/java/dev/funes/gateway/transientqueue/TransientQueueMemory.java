package dev.funes.gateway.transientqueue;

/**
 * The memory that the messages of a node's transient queues occupy. A message that does not fit is
 * read from the inbox again when it is needed. One thread changes it; any may read the total.
 */
final class TransientQueueMemory {
  static final long NODE_BYTES_MAX = 64 << 20;
  static final long QUEUE_BYTES_MAX = 4 << 20;

  /** Each delayed message has a small entry, even if its record is not in memory. */
  static final int DELAYED_MAX = 500_000;

  /**
   * The second half of the node's memory is given in small shares, so that many queues get some.
   */
  private static final int SMALL_SHARE_DIVISOR = 64;

  private final long nodeBytesMax;
  private final long queueBytesMax;
  private volatile long usedBytes;
  private int delayedCount;

  TransientQueueMemory(long nodeBytesMax, long queueBytesMax) {
    this.nodeBytesMax = nodeBytesMax;
    this.queueBytesMax = queueBytesMax;
  }

  long usedBytes() {
    return usedBytes;
  }

  /** What one queue may keep now for ready messages, and again for unsettled ones. */
  long allowanceBytes() {
    if (usedBytes > nodeBytesMax) {
      return 0;
    }
    return usedBytes > nodeBytesMax / 2 ? queueBytesMax / SMALL_SHARE_DIVISOR : queueBytesMax;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  void add(long bytes) {
    usedBytes += bytes;
  }

  void countDelayed(int change) {
    delayedCount += change;
  }

  boolean hasTooManyDelayed() {
    return delayedCount > DELAYED_MAX;
  }
}
