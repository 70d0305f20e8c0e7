package dev.funes.transaction;

import dev.funes.cluster.PartitionId;
import dev.funes.state.RowChanges;
import dev.funes.state.RowReader;
import dev.funes.state.StateTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The aborted transactions in the keyed state, by partition and marker offset. Each row also has
 * the stable offset just after its marker, which tells a lookup where to stop.
 */
public final class AbortedRows {
  /** The result of {@link #lastMarkerOffset} for a partition without rows. */
  public static final long NONE = -1;

  private AbortedRows() {}

  /**
   * Adds a row.
   *
   * @param stableOffset no transaction with a later marker starts below this offset
   */
  public static void put(
      RowChanges rows, PartitionId partition, AbortedTransaction aborted, long stableOffset) {
    rows.put(
        StateTable.ABORTED,
        PartitionKeys.of(partition, aborted.markerOffset()),
        RowLayout.writer(3 * Long.BYTES)
            .putLong(aborted.producerId())
            .putLong(aborted.firstOffset())
            .putLong(stableOffset)
            .array());
  }

  /** Returns the transactions that overlap the offsets [from, to), sorted by first offset. */
  public static List<AbortedTransaction> overlapping(
      RowReader rows, PartitionId partition, long from, long to) {
    List<AbortedTransaction> found = new ArrayList<>();
    rows.scan(
        StateTable.ABORTED,
        PartitionKeys.prefix(partition),
        PartitionKeys.of(partition, Math.max(0, from)),
        (key, value) -> {
          ByteBuffer in = RowLayout.reader(value);
          long producerId = in.getLong();
          long firstOffset = in.getLong();
          long stableOffset = in.getLong();
          if (firstOffset < to) {
            found.add(new AbortedTransaction(producerId, firstOffset, PartitionKeys.number(key)));
          }
          return stableOffset < to;
        });
    found.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
    return found;
  }

  public static long lastMarkerOffset(RowReader rows, PartitionId partition) {
    long[] last = {NONE};
    rows.scanBack(
        StateTable.ABORTED,
        PartitionKeys.prefix(partition),
        (key, _) -> {
          last[0] = PartitionKeys.number(key);
          return false;
        });
    return last[0];
  }

  /**
   * Deletes the rows whose markers lie below an offset. Readers must no longer find the aborted
   * batches below that offset in the log.
   */
  public static void deleteBefore(RowChanges rows, PartitionId partition, long offset) {
    if (offset > 0) {
      rows.deleteRange(
          StateTable.ABORTED, PartitionKeys.of(partition, 0), PartitionKeys.of(partition, offset));
    }
  }
}
