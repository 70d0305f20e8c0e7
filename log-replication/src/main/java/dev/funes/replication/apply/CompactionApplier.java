package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.log.StagedSegment;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.CompactionCommand.DiscardRewrite;
import dev.funes.replication.command.CompactionCommand.PassDone;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.state.RowChanges;
import dev.funes.transaction.AbortedRows;
import java.io.IOException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rewrites of segments. Apply thread only, except for {@link #isRewriting}.
 *
 * <p>Invariant: no checkpoint is captured while a rewrite is open. A replica that restarts
 * therefore replays all chunks of a rewrite, and reaches the same decision on its swap as the
 * others.
 */
final class CompactionApplier implements AutoCloseable {
  /** A rewrite is discarded after this much entry time without a chunk. */
  static final long IDLE_MILLIS_MAX = 30_000;

  private static final Logger LOG = LoggerFactory.getLogger(CompactionApplier.class);

  private final LocalPartitions partitions;
  private final EntryChanges changes;
  private volatile @Nullable Rewrite open;
  private long lastChunkMillis;
  private long term;
  private long index;
  private long timeMillis;

  private record Rewrite(PartitionId partition, long term, StagedSegment staged, CRC32C crc) {
    boolean isOf(PartitionId id, long baseOffset) {
      return partition.equals(id) && staged.baseOffset() == baseOffset;
    }
  }

  CompactionApplier(LocalPartitions partitions, EntryChanges changes) {
    this.partitions = partitions;
    this.changes = changes;
  }

  /** Thread-safe. */
  boolean isRewriting() {
    return open != null;
  }

  /** Runs before the commands of each entry. */
  void beginEntry(long term, long index, long timeMillis) throws IOException {
    this.term = term;
    this.index = index;
    this.timeMillis = timeMillis;
    Rewrite rewrite = open;
    if (rewrite != null
        && (rewrite.term != term || timeMillis - lastChunkMillis > IDLE_MILLIS_MAX)) {
      discard();
    }
  }

  Applied apply(CompactionCommand command) throws IOException {
    return switch (command) {
      case RewriteChunk chunk -> stage(chunk);
      case SwapSegments swap -> {
        Applied outcome = swap(swap);
        discard();
        yield outcome;
      }
      case DiscardRewrite _ -> {
        discard();
        yield new Done();
      }
      case PassDone pass -> record(pass);
    };
  }

  private Applied stage(RewriteChunk chunk) throws IOException {
    PartitionLog log = partitions.log(chunk.partition());
    if (log == null) {
      return new UnknownPartition();
    }
    if (chunk.position() == 0) {
      discard();
      open = new Rewrite(chunk.partition(), term, log.stage(chunk.baseOffset()), new CRC32C());
    }
    Rewrite rewrite = open;
    if (rewrite == null
        || !rewrite.isOf(chunk.partition(), chunk.baseOffset())
        || rewrite.staged.sizeBytes() != chunk.position()) {
      discard();
      return new Invalid("no open rewrite ends at position " + chunk.position());
    }
    rewrite.staged.append(chunk.bytes().duplicate());
    rewrite.crc.update(chunk.bytes().duplicate());
    lastChunkMillis = timeMillis;
    return new Done();
  }

  private Applied swap(SwapSegments swap) throws IOException {
    PartitionId id = swap.partition();
    PartitionLog log = partitions.log(id);
    if (log == null) {
      return new UnknownPartition();
    }
    Rewrite rewrite = open;
    if (rewrite == null || !rewrite.isOf(id, swap.fromOffset())) {
      return new Invalid("the rewrite is not open");
    }
    if (!rewrite.staged.isComplete(swap.toOffset()) || (int) rewrite.crc.getValue() != swap.crc()) {
      return new Invalid("the rewrite is incomplete or corrupt");
    }
    if (!log.tier().isEmpty()) {
      return new Invalid("the partition has segments in the object store");
    }
    CompactionProgress progress = CompactionProgress.read(rows(), id);
    if (progress.swaps() != swap.expected().swaps() || index <= log.lastGeneration()) {
      return new Invalid("the partition was rewritten after the leader read it");
    }
    long start = log.logStartOffset();
    if (start > Math.max(swap.fromOffset(), swap.expected().logStartOffset())
        || start >= swap.toOffset()) {
      return new Invalid("the partition was trimmed after the leader read it");
    }
    if (swap.toOffset() > log.endOffset()) {
      return new Invalid("the rewrite reaches past the end offset");
    }
    partitions.swap(
        log,
        rewrite.staged,
        swap.toOffset(),
        index,
        swap.firstAppendMillis(),
        swap.lastAppendMillis());
    progress.afterSwap().write(rows(), id);
    // The leader rewrites from the oldest segment on, so no aborted batch remains below the range.
    AbortedRows.deleteBefore(rows(), id, swap.toOffset());
    return new Done();
  }

  private Applied record(PassDone pass) {
    PartitionLog log = partitions.log(pass.partition());
    if (log == null) {
      return new UnknownPartition();
    }
    if (pass.cleanOffset() > log.endOffset()) {
      return new Invalid("the clean offset is past the end offset");
    }
    CompactionProgress.read(rows(), pass.partition())
        .afterPass(pass, timeMillis)
        .write(rows(), pass.partition());
    return new Done();
  }

  /** Deletes the compaction state of a dropped partition. */
  void dropped(PartitionId partition) throws IOException {
    discardOf(partition);
    CompactionProgress.delete(rows(), partition);
  }

  /** Discards the open rewrite if it is one of this partition. */
  void discardOf(PartitionId partition) throws IOException {
    Rewrite rewrite = open;
    if (rewrite != null && rewrite.partition.equals(partition)) {
      discard();
    }
  }

  private RowChanges rows() {
    return changes.now().rows();
  }

  private void discard() throws IOException {
    Rewrite rewrite = open;
    if (rewrite != null) {
      open = null;
      rewrite.staged.discard();
    }
  }

  @Override
  public void close() {
    try {
      discard();
    } catch (IOException e) {
      LOG.warn("cannot delete a staged segment; the next start deletes it", e);
    }
  }
}
