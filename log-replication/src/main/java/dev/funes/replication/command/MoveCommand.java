package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.log.LogSettings;
import dev.funes.log.SegmentOrigin;
import dev.funes.state.RowRange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A step of a partition's move, in the log of its source or its target (ADR 110). It has no effect
 * once the Raft group has seen a later attempt.
 */
public sealed interface MoveCommand extends Command.OfPartition {
  /** See {@link dev.funes.cluster.PartitionMove#attempt}. */
  long attempt();

  /**
   * Makes the source reject every change of the partition.
   *
   * @param queues get a new version of their rows, so that their steps in flight conflict
   */
  record Seal(PartitionId partition, long attempt, List<Long> queues) implements MoveCommand {}

  /** Lifts the seal of this attempt or an earlier one, which must no longer be able to switch. */
  record Unseal(PartitionId partition, long attempt) implements MoveCommand {}

  /**
   * Deletes the sealed partition of a move that has switched, or the copy of a cancelled one.
   *
   * @param queueRows the partition's rows of its queues
   */
  record Remove(PartitionId partition, long attempt, List<RowRange> queueRows)
      implements MoveCommand {}

  /**
   * Starts an attempt in the target. It keeps the batches of an earlier attempt if the source can
   * continue them, but no rows. The outcome is {@link Outcome.Appended} with the offset to copy
   * next.
   *
   * @param firstOffset where the source's first local segment begins
   * @param swaps the number of rewrites that the partition has had
   */
  record BeginCopy(
      PartitionId partition,
      long attempt,
      String topicName,
      LogSettings settings,
      long firstOffset,
      long swaps,
      List<RowRange> queueRows)
      implements MoveCommand {}

  /** The next bytes of a batch that is too large for one entry. Position 0 discards any other. */
  record CopyPart(PartitionId partition, long attempt, int position, ByteBuffer bytes)
      implements MoveCommand {}

  /**
   * Appends consecutive batches of one segment to the copy.
   *
   * @param firstOffset as in {@link BeginCopy}; the copy drops the segments before it
   * @param partsBytes if above 0, {@link CopyPart}s have delivered the batches, and have this size
   */
  record CopyBatches(
      PartitionId partition,
      long attempt,
      SegmentOrigin origin,
      long firstOffset,
      int partsBytes,
      ByteBuffer batches)
      implements MoveCommand {}

  /** All rows of a range. */
  record RowPage(RowRange range, List<RowCommand.Row> rows) {}

  /** Replaces ranges of the copy's rows. */
  record CopyRows(PartitionId partition, long attempt, List<RowPage> pages)
      implements MoveCommand {}

  /**
   * Completes the copy, if it ends at this offset.
   *
   * @param leaderEpoch no batch of the partition has had a greater one
   * @param namespace of the target's tier, unless it has one; empty if the partition needs none
   * @param formerNamespaces may hold objects of the partition
   */
  record EndCopy(
      PartitionId partition,
      long attempt,
      long localStartOffset,
      long endOffset,
      int leaderEpoch,
      String namespace,
      List<String> formerNamespaces)
      implements MoveCommand {}

  /** Makes the copy of a move that has switched the partition. */
  record Activate(PartitionId partition, long attempt) implements MoveCommand {}
}
