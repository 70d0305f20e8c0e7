package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.CompactionCommand.PassDone;
import dev.funes.state.KeyedState;
import dev.funes.state.RowChanges;
import dev.funes.state.StateTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a partition is compacted: its row in {@link StateTable#COMPACTION}.
 *
 * @param cleanOffset no key occurs twice below this offset
 * @param lastPassMillis the time of the last pass, or 0
 * @param swaps the number of rewrites that were swapped in
 * @param unfinished true if the last pass ended early because its key map was full
 * @param tombstones the ranges below the clean offset that still hold tombstones, in offset order
 */
public record CompactionProgress(
    long cleanOffset,
    long lastPassMillis,
    long swaps,
    boolean unfinished,
    List<Tombstones> tombstones) {

  public static final CompactionProgress NONE = new CompactionProgress(0, 0, 0, false, List.of());

  static final int RANGES_MAX = 32;
  private static final byte LAYOUT = 1;
  private static final int FIXED_BYTES = 2 * Byte.BYTES + 3 * Long.BYTES;
  private static final int RANGE_BYTES = 3 * Long.BYTES;

  /**
   * A range of offsets with tombstones.
   *
   * @param passMillis when a pass had removed all earlier records of their keys
   */
  public record Tombstones(long fromOffset, long toOffset, long passMillis) {}

  public CompactionProgress {
    tombstones = List.copyOf(tombstones);
  }

  /** Reads the progress as applied on this node. Thread-safe. */
  public static CompactionProgress read(KeyedState keyed, PartitionId partition) {
    return decode(keyed.rows().get(StateTable.COMPACTION, key(partition)));
  }

  static CompactionProgress read(RowChanges rows, PartitionId partition) {
    return decode(rows.get(StateTable.COMPACTION, key(partition)));
  }

  static void delete(RowChanges rows, PartitionId partition) {
    if (rows.get(StateTable.COMPACTION, key(partition)) != null) {
      rows.delete(StateTable.COMPACTION, key(partition));
    }
  }

  void write(RowChanges rows, PartitionId partition) {
    ByteBuffer out =
        ByteBuffer.allocate(FIXED_BYTES + tombstones.size() * RANGE_BYTES)
            .put(LAYOUT)
            .putLong(cleanOffset)
            .putLong(lastPassMillis)
            .putLong(swaps)
            .put((byte) (unfinished ? 1 : 0));
    for (Tombstones range : tombstones) {
      out.putLong(range.fromOffset).putLong(range.toOffset).putLong(range.passMillis);
    }
    rows.put(StateTable.COMPACTION, key(partition), out.array());
  }

  CompactionProgress afterSwap() {
    return new CompactionProgress(cleanOffset, lastPassMillis, swaps + 1, unfinished, tombstones);
  }

  CompactionProgress afterPass(PassDone pass, long timeMillis) {
    List<Tombstones> ranges = new ArrayList<>(tombstones);
    ranges.removeIf(range -> range.toOffset <= pass.tombstonesRemovedBelow());
    long from = Math.max(cleanOffset, pass.firstTombstone());
    if (from < pass.cleanOffset()) {
      ranges.add(new Tombstones(from, pass.cleanOffset(), timeMillis));
    }
    if (ranges.size() > RANGES_MAX) {
      mergeClosest(ranges);
    }
    return new CompactionProgress(
        Math.max(cleanOffset, pass.cleanOffset()), timeMillis, swaps, pass.unfinished(), ranges);
  }

  /**
   * Merges one range into its successor, which only delays its tombstones. The times stay evenly
   * spread, and the oldest range is never delayed.
   */
  private static void mergeClosest(List<Tombstones> ranges) {
    int best = 1;
    for (int i = 2; i < ranges.size() - 1; i++) {
      if (millisAround(ranges, i) < millisAround(ranges, best)) {
        best = i;
      }
    }
    Tombstones merged = ranges.remove(best);
    Tombstones next = ranges.get(best);
    long passMillis = Math.max(merged.passMillis, next.passMillis);
    ranges.set(best, new Tombstones(merged.fromOffset, next.toOffset, passMillis));
  }

  private static long millisAround(List<Tombstones> ranges, int index) {
    return ranges.get(index + 1).passMillis - ranges.get(index - 1).passMillis;
  }

  private static byte[] key(PartitionId partition) {
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
        .putLong(partition.topicId())
        .putInt(partition.partition())
        .array();
  }

  private static CompactionProgress decode(byte @Nullable [] row) {
    if (row == null) {
      return NONE;
    }
    ByteBuffer in = ByteBuffer.wrap(row);
    if (in.get() != LAYOUT) {
      throw new IllegalStateException("unknown layout " + row[0] + " of the compaction progress");
    }
    long cleanOffset = in.getLong();
    long lastPassMillis = in.getLong();
    long swaps = in.getLong();
    boolean unfinished = in.get() != 0;
    List<Tombstones> tombstones = new ArrayList<>();
    while (in.hasRemaining()) {
      tombstones.add(new Tombstones(in.getLong(), in.getLong(), in.getLong()));
    }
    return new CompactionProgress(cleanOffset, lastPassMillis, swaps, unfinished, tombstones);
  }
}
