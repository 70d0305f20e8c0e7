package dev.funes.broker.routing;

import dev.funes.broker.Isolation;
import dev.funes.cluster.PartitionId;
import dev.funes.log.BatchCorruption;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.PartitionLog.TimestampHit;
import dev.funes.record.RecordBatch;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.replication.remote.NotCachedException;
import dev.funes.replication.remote.RemoteReadException;
import dev.funes.replication.remote.RemoteReader;
import dev.funes.transaction.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A partition's local log, as a reader with one isolation sees it. It caches nothing. Thread-safe.
 *
 * <p>A read takes the batches, then the stable offset, then the aborted transactions, and finally
 * checks that the batches are still in the log. The order matters: an abort is stored before the
 * stable offset passes it, and is deleted only after its batches.
 *
 * <p>A read of a segment in the object store may throw {@link NotCachedException} or {@link
 * RemoteReadException}.
 */
public final class IsolatedLog {
  private static final int SCAN_READ_BYTES = 64 << 10;

  /** The transaction state of the partition, from its Raft group. */
  interface Transactions {
    /** False if the partition has never had a transactional batch. */
    boolean exist();

    List<AbortedTransaction> aborted(long from, long to);

    /** False if the partition was dropped or replaced by a copy, which also replaces the aborts. */
    boolean belongTo(PartitionLog log);
  }

  /** Receives the batches of a {@link #scan}. */
  @FunctionalInterface
  interface Visitor {
    /** Returns false to end the scan. */
    boolean visit(RecordBatch batch, boolean hidden);
  }

  private final PartitionLog log;
  private final RemoteReader reader;
  private final Transactions transactions;
  private final boolean committed;

  IsolatedLog(
      PartitionLog log, RemoteReader reader, Transactions transactions, Isolation isolation) {
    this.reader = reader;
    this.log = log;
    this.transactions = transactions;
    this.committed = isolation == Isolation.READ_COMMITTED;
  }

  public static IsolatedLog of(
      Replica replica, DataGroup group, PartitionId id, PartitionLog log, Isolation isolation) {
    return new IsolatedLog(log, replica.remoteReader(), new OfGroup(group, id), isolation);
  }

  public PartitionLog log() {
    return log;
  }

  /** The offset at which the reader has to wait. */
  public long end() {
    return committed ? log.stableOffset() : log.endOffset();
  }

  /**
   * Returns the timestamp of the first record at or after an offset, if the reader can get one.
   *
   * @throws CorruptSegmentException if a batch is corrupt
   * @throws IllegalStateException if the log was closed or replaced
   */
  public OptionalLong timestampFrom(long offset) {
    return RecordSearch.atOffset(this, offset).timestampMillis();
  }

  /** Ignores the isolation. */
  @Nullable TimestampHit findByTimestamp(long timestampMillis) {
    return reader.findByTimestamp(log, timestampMillis);
  }

  /** Ignores the isolation. */
  @Nullable TimestampHit findMaxTimestamp() {
    return reader.findMaxTimestamp(log);
  }

  /** True if the log may have records below {@link #end} that the reader must not get. */
  public boolean mayHideRecords() {
    return committed && transactions.exist();
  }

  /**
   * Returns stored batches that begin before both {@code until} and {@link #end}. Leading fillers
   * are skipped only if such a batch follows, so that a reader always advances.
   */
  public Fetch fetch(long offset, long until, int bytesMax) {
    long end = end();
    if (offset >= end) {
      return new Fetch.AtEnd(end);
    }
    Fetch found = reader.fetch(log, offset, bytesMax);
    // Read the end again, so that a read without transactions is not truncated.
    long bound = Math.min(until, end());
    if (found instanceof Fetch.Batches read && read.firstOffset() >= bound) {
      found = reader.stored(log, offset, bytesMax);
    }
    return found instanceof Fetch.Batches read && read.nextOffset() > bound
        ? before(read, bound)
        : found;
  }

  /**
   * Finds out which of the batches that were fetched at an offset are hidden.
   *
   * @return null if the log has changed meanwhile, so that they must be fetched again
   */
  public @Nullable HiddenBatches hidden(Fetch.Batches read, long offset) {
    HiddenBatches hidden = HiddenBatches.NONE;
    if (transactions.exist()) {
      hidden =
          new HiddenBatches(
              committed
                  ? transactions.aborted(Math.max(offset, read.firstOffset()), read.nextOffset())
                  : List.of());
      if (committed && !log.stillHolds(read)) {
        return null;
      }
    }
    return transactions.belongTo(log) ? hidden : null;
  }

  /**
   * Visits the batches that overlap a range, until the visitor stops or the batches exceed a size.
   *
   * @return the offset before which all batches were visited and accepted
   * @throws CorruptSegmentException if a batch is corrupt
   * @throws IllegalStateException if the log was closed or replaced
   */
  long scan(long from, long to, long bytesMax, Visitor visitor) {
    long offset = from;
    long bytes = 0;
    while (offset < to && bytes < bytesMax) {
      switch (fetch(offset, to, SCAN_READ_BYTES)) {
        case Fetch.Batches read -> {
          HiddenBatches hidden = hidden(read, offset);
          if (hidden == null) {
            requireCurrent();
            continue;
          }
          for (RecordBatch batch : RecordBatch.split(read.bytes())) {
            if (!visitor.visit(batch, hidden.contains(batch))) {
              return Math.max(offset, batch.baseOffset());
            }
          }
          bytes += read.bytes().remaining();
          offset = read.nextOffset();
        }
        case Fetch.BelowStart(long start) -> offset = start;
        case Fetch.Corrupt(BatchCorruption corruption) ->
            throw new CorruptSegmentException(corruption);
        case Fetch.AtEnd _, Fetch.BeyondEnd _ -> offset = to;
      }
    }
    return Math.min(offset, to);
  }

  private void requireCurrent() {
    if (!transactions.belongTo(log)) {
      throw new IllegalStateException("the partition was dropped or replaced");
    }
  }

  private static Fetch before(Fetch.Batches read, long bound) {
    ByteBuffer bytes = read.bytes();
    long next = read.firstOffset();
    int size = 0;
    while (next < bound) {
      RecordBatch batch = RecordBatch.at(bytes, size);
      size += batch.sizeBytes();
      next = batch.nextOffset();
    }
    return new Fetch.Batches(read.firstOffset(), bytes.slice(0, size), next, read.location());
  }

  private record OfGroup(DataGroup group, PartitionId id) implements Transactions {
    @Override
    public boolean exist() {
      return group.hasMarkers(id);
    }

    @Override
    public List<AbortedTransaction> aborted(long from, long to) {
      return group.abortedTransactions(id, from, to);
    }

    @Override
    public boolean belongTo(PartitionLog log) {
      return log.equals(group.log(id));
    }
  }
}
