package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import java.nio.ByteBuffer;

/**
 * A {@link Command} for log compaction. The leader sends a rewritten segment in chunks and then
 * proposes the swap. A Raft group has at most one such rewrite open.
 */
public sealed interface CompactionCommand extends Command {
  /**
   * The next chunk of a rewritten segment. The chunk at position 0 opens a rewrite and discards any
   * other.
   */
  record RewriteChunk(PartitionId partition, long baseOffset, int position, ByteBuffer bytes)
      implements CompactionCommand {}

  /**
   * Replaces a range of offsets with the open rewrite, and closes the rewrite in any case.
   *
   * @param crc the CRC-32C of all chunks
   * @param firstAppendMillis inherited from the replaced segments, like {@code lastAppendMillis}
   */
  record SwapSegments(
      PartitionId partition,
      long fromOffset,
      long toOffset,
      int crc,
      long firstAppendMillis,
      long lastAppendMillis,
      Expected expected)
      implements CompactionCommand {}

  /**
   * The partition as the leader read it. A swap is rejected if the partition has changed in a way
   * that affects its range.
   *
   * @param swaps the number of swaps that the partition has had
   * @param reachesEnd true if the range included the last segment, so that the leader must not
   *     predict the place of later appends
   */
  record Expected(long swaps, long logStartOffset, boolean reachesEnd) {}

  /** Closes the open rewrite, if there is one. */
  record DiscardRewrite() implements CompactionCommand {}

  /**
   * Records a completed pass.
   *
   * @param cleanOffset no key occurs twice below this offset
   * @param firstTombstone the first tombstone that no earlier pass had covered, or {@link #NONE}
   * @param tombstonesRemovedBelow the ranges of tombstones that end by this offset are finished
   * @param unfinished true if the pass ended early because its key map was full
   */
  record PassDone(
      PartitionId partition,
      long cleanOffset,
      long firstTombstone,
      long tombstonesRemovedBelow,
      boolean unfinished)
      implements CompactionCommand {
    public static final long NONE = Long.MAX_VALUE;
  }
}
