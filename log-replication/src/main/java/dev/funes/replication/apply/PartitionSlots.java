package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.state.RowReader;
import dev.funes.transaction.AbortedRows;
import dev.funes.transaction.AbortedTransaction;
import dev.funes.transaction.PartitionKeys;
import dev.funes.transaction.PartitionSlot.Open;
import dev.funes.transaction.SlotRows;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a Raft group's transaction state that appends and fetches need without a database
 * read. {@link SlotApplier} changes it, and any thread reads it.
 */
public final class PartitionSlots {

  private final RowReader rows;
  private final Map<PartitionId, OfPartition> partitions = new ConcurrentHashMap<>();

  /** Exists only for partitions that have had a slot. */
  static final class OfPartition {
    final Map<Long, Open> open = new ConcurrentHashMap<>();
    volatile boolean hasMarkers;
    volatile long lastAbortOffset = AbortedRows.NONE;

    /** The least first offset of the open slots, or {@link PartitionLog#NO_OPEN_TRANSACTION}. */
    long firstOpenOffset() {
      long least = PartitionLog.NO_OPEN_TRANSACTION;
      for (Open slot : open.values()) {
        if (slot.hasRecords()) {
          least = Math.min(least, slot.firstOffset());
        }
      }
      return least;
    }
  }

  /** Loads the state from the database. */
  PartitionSlots(RowReader rows) {
    this.rows = rows;
    load(new byte[0]);
  }

  /** Replaces the state of one partition with that in the database. */
  void load(PartitionId id) {
    partitions.remove(id);
    load(PartitionKeys.prefix(id));
  }

  private void load(byte[] prefix) {
    SlotRows.forEachTransactional(
        rows,
        prefix,
        id -> {
          obtain(id).hasMarkers = true;
          obtain(id).lastAbortOffset = AbortedRows.lastMarkerOffset(rows, id);
        });
    SlotRows.forEach(
        rows,
        prefix,
        (id, slot) -> {
          if (slot instanceof Open open) {
            obtain(id).open.put(open.producerId(), open);
          }
        });
  }

  /** Returns null unless the producer has an open slot in the partition. */
  public @Nullable Open open(PartitionId id, long producerId) {
    OfPartition partition = partitions.get(id);
    return partition == null ? null : partition.open.get(producerId);
  }

  /** Returns the open slots of a partition, sorted by producer id. */
  public List<Open> open(PartitionId id) {
    OfPartition partition = partitions.get(id);
    return partition == null
        ? List.of()
        : partition.open.values().stream()
            .sorted(Comparator.comparingLong(Open::producerId))
            .toList();
  }

  /** Returns true if the command would append a marker if it were applied now. */
  public boolean writesMarker(CloseSlot close) {
    Open slot = open(close.partition(), close.end().producerId());
    return slot != null && slot.hasRecords() && slot.number() <= close.end().number();
  }

  /** Becomes true before the partition's first transactional batch is visible. */
  public boolean hasMarkers(PartitionId id) {
    OfPartition partition = partitions.get(id);
    return partition != null && partition.hasMarkers;
  }

  /** See {@link AbortedRows#overlapping}. Reads the database only if a row can match. */
  public List<AbortedTransaction> aborted(PartitionId id, long from, long to) {
    OfPartition partition = partitions.get(id);
    return partition == null || from >= to || partition.lastAbortOffset < Math.max(0, from)
        ? List.of()
        : AbortedRows.overlapping(rows, id, from, to);
  }

  @Nullable OfPartition find(PartitionId id) {
    return partitions.get(id);
  }

  OfPartition obtain(PartitionId id) {
    return partitions.computeIfAbsent(id, _ -> new OfPartition());
  }

  /** Returns a live view. Removing an id removes the partition's state. */
  Set<PartitionId> ids() {
    return partitions.keySet();
  }
}
