package dev.funes.replication.propose;

import dev.funes.cluster.RaftGroupId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.propose.BulkThrottle.Others;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Whether somebody appends little through any raft group that this node has a replica in, and
 * through which: small batches, and not many bytes a second. They all share its processors and its
 * disk, so that each of them makes the others wait. Any thread.
 *
 * <p>Many bytes a second it must be, not a large batch: whoever was made to wait has one then, and
 * would be made to wait the more.
 */
public final class SmallProducers {

  private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LITTLE_BYTES_PER_S = 2 << 20;

  /** A quarter of a second's bytes may come at once. */
  private static final long BURST_NANOS_MAX = ACTIVE_NANOS / 4;

  /** A producer that shares its place with another, large one is taken for a large one. */
  private static final int PLACES = 1 << 10;

  private final LongSupplier nanos;

  /** When each would be done with what it appended, at {@link #LITTLE_BYTES_PER_S}. */
  private final AtomicLongArray doneNanos = new AtomicLongArray(PLACES);

  /** When somebody appended little, by raft group. */
  private final Map<RaftGroupId, Long> smallNanos = new ConcurrentHashMap<>();

  public SmallProducers(LongSupplier nanos) {
    this.nanos = nanos;
    long now = nanos.getAsLong();
    for (int i = 0; i < PLACES; i++) {
      doneNanos.set(i, now);
    }
  }

  /** The entry was applied here. */
  public void applied(RaftGroupId group, DataEntry entry) {
    long now = nanos.getAsLong();
    for (Command command : entry.commands()) {
      if (command instanceof DirectAppend direct) {
        long producerId = direct.batch().producerId();
        var _ = count((int) producerId & (PLACES - 1), direct.batch().sizeBytes(), now);
      } else if (command instanceof Append(_, var batch, _)
          && batch.remaining() >= RecordBatch.HEADER_BYTES) {
        long producerId = RecordBatch.producerIdAt(batch, batch.position());
        long aheadNanos = count((int) producerId & (PLACES - 1), batch.remaining(), now);
        if (batch.remaining() <= CommandQueue.SMALL_BYTES_MAX && aheadNanos <= BURST_NANOS_MAX) {
          smallNanos.put(group, now);
        }
      }
    }
  }

  /** Two raft groups that apply at once may lose a count; the next ones make up for it. */
  private long count(int place, int bytes, long now) {
    long aheadNanos =
        Math.max(0, doneNanos.get(place) - now) + bytes * ACTIVE_NANOS / LITTLE_BYTES_PER_S;
    doneNanos.set(place, now + Math.min(aheadNanos, ACTIVE_NANOS));
    return aheadNanos;
  }

  /** Where they are, as seen from a raft group. */
  public Others seenFrom(RaftGroupId group) {
    long now = nanos.getAsLong();
    Others seen = Others.NOWHERE;
    for (Map.Entry<RaftGroupId, Long> small : smallNanos.entrySet()) {
      if (now - small.getValue() <= ACTIVE_NANOS) {
        if (small.getKey().equals(group)) {
          return Others.HERE;
        }
        seen = Others.BESIDE;
      }
    }
    return seen;
  }
}
