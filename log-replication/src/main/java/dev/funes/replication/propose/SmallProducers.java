package dev.funes.replication.propose;

import dev.funes.cluster.RaftGroupId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.propose.BulkThrottle.Contention;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Tracks which Raft groups on this node have low-volume producers: those with small batches and a
 * low byte rate. All groups share the node's CPU and disk, so each delays the others. Thread-safe.
 *
 * <p>One large batch does not make a producer high-volume; only its rate does. A delayed producer
 * accumulates a large batch, and would otherwise be delayed even more.
 */
public final class SmallProducers {

  private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LOW_VOLUME_BYTES_PER_SECOND = 2 << 20;

  /** Allows a burst of a quarter of a second's bytes. */
  private static final long BURST_NANOS_MAX = ACTIVE_NANOS / 4;

  /** A producer that shares its bucket with a high-volume producer counts as high-volume. */
  private static final int BUCKETS = 1 << 10;

  private final LongSupplier nanos;

  /**
   * The time at which each leaky bucket is empty, draining at {@link #LOW_VOLUME_BYTES_PER_SECOND}.
   */
  private final AtomicLongArray drainedNanos = new AtomicLongArray(BUCKETS);

  /** The time of the last low-volume append, by Raft group. */
  private final Map<RaftGroupId, Long> smallNanos = new ConcurrentHashMap<>();

  public SmallProducers(LongSupplier nanos) {
    this.nanos = nanos;
    long now = nanos.getAsLong();
    for (int i = 0; i < BUCKETS; i++) {
      drainedNanos.set(i, now);
    }
  }

  /** Records the appends of an entry that this node has applied. */
  public void applied(RaftGroupId group, DataEntry entry) {
    long now = nanos.getAsLong();
    for (Command command : entry.commands()) {
      if (command instanceof DirectAppend direct) {
        long producerId = direct.batch().producerId();
        var _ = count((int) producerId & (BUCKETS - 1), direct.batch().sizeBytes(), now);
      } else if (command instanceof Append(_, var batch, _)
          && batch.remaining() >= RecordBatch.HEADER_BYTES) {
        long producerId = RecordBatch.producerIdAt(batch, batch.position());
        long aheadNanos = count((int) producerId & (BUCKETS - 1), batch.remaining(), now);
        if (batch.remaining() <= CommandQueue.SMALL_BYTES_MAX && aheadNanos <= BURST_NANOS_MAX) {
          smallNanos.put(group, now);
        }
      }
    }
  }

  /**
   * Adds bytes to a bucket and returns its time to drain. Concurrent apply threads may lose an
   * update, which later appends make up for.
   */
  private long count(int bucket, int bytes, long now) {
    long aheadNanos =
        Math.max(0, drainedNanos.get(bucket) - now)
            + bytes * ACTIVE_NANOS / LOW_VOLUME_BYTES_PER_SECOND;
    drainedNanos.set(bucket, now + Math.min(aheadNanos, ACTIVE_NANOS));
    return aheadNanos;
  }

  /** Returns where low-volume producers are active, relative to this Raft group. */
  public Contention contentionFor(RaftGroupId group) {
    long now = nanos.getAsLong();
    Contention seen = Contention.NONE;
    for (Map.Entry<RaftGroupId, Long> small : smallNanos.entrySet()) {
      if (now - small.getValue() <= ACTIVE_NANOS) {
        if (small.getKey().equals(group)) {
          return Contention.SAME_GROUP;
        }
        seen = Contention.SAME_NODE;
      }
    }
    return seen;
  }
}
