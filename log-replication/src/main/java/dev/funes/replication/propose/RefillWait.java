package dev.funes.replication.propose;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the next entry while producers replace the batches that were just acknowledged. A Kafka
 * producer has at most five requests in flight. Without the wait they split into two alternating
 * entries, and each entry has a fixed cost in CPU time and fsyncs.
 *
 * <p>It applies only under bulk load, and lasts at most as long as the last entry was in flight.
 * Not thread-safe.
 */
final class RefillWait {
  /** Four of a Kafka producer's default batches, so its next request is its last. */
  private static final int BYTES_MIN = 60 << 10;

  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  private final LongSupplier nanos;
  private long expectedBytes;
  private long endNanos;

  RefillWait(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * An entry has completed.
   *
   * @param commands in that entry. A single one with none queued suggests a producer that waits for
   *     each result
   */
  void completed(int commands, long entryBytes, long queuedBytes, long tookNanos) {
    long bytes = entryBytes + queuedBytes;
    boolean pipelined = commands > 1 || queuedBytes > 0;
    expectedBytes =
        pipelined && bytes >= BYTES_MIN ? bytes - bytes / 8 : 0; // Batches vary in size.
    endNanos = nanos.getAsLong() + Math.min(tookNanos, WAIT_NANOS_MAX);
  }

  void sent() {
    expectedBytes = 0;
  }

  /** How much longer to wait; 0 or less if the next entry may be sent. */
  long remainingNanos(long queuedBytes) {
    return queuedBytes >= expectedBytes ? 0 : endNanos - nanos.getAsLong();
  }
}
