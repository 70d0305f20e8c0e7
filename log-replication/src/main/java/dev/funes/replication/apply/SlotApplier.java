package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.replication.apply.AppendApplier.Attempt;
import dev.funes.replication.apply.PartitionSlots.OfPartition;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Fenced;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.NoOpenSlot;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.state.KeyedState;
import dev.funes.state.RowChanges;
import dev.funes.transaction.AbortedRows;
import dev.funes.transaction.AbortedTransaction;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.PartitionSlot.Closed;
import dev.funes.transaction.PartitionSlot.Open;
import dev.funes.transaction.SlotRows;
import dev.funes.transaction.TransactionEnd;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the partitions' side of transactions: slots, markers, aborted transactions and the stable
 * offset. Apply thread only.
 */
final class SlotApplier {

  private final LocalPartitions partitions;
  private final KeyedState keyed;
  private final EntryChanges changes;
  private final IdApplier ids;
  private final PartitionSlots slots;

  /** The partitions whose stable offsets may rise once the current entry is flushed. */
  private final Set<PartitionId> unsettled = new HashSet<>();

  /** Restores the stable offsets, so no reader may have seen the partitions yet. */
  SlotApplier(LocalPartitions partitions, KeyedState keyed, EntryChanges changes, IdApplier ids) {
    this.ids = ids;
    this.partitions = partitions;
    this.keyed = keyed;
    this.changes = changes;
    this.slots = new PartitionSlots(keyed.rows());
    slots.ids().forEach(this::holdStableOffset);
  }

  PartitionSlots slots() {
    return slots;
  }

  Applied open(OpenSlot command, long timeMillis) {
    PartitionId id = command.partition();
    if (partitions.log(id) == null) {
      return new UnknownPartition();
    }
    PartitionSlot known = slot(id, command.producerId());
    if (known != null && command.epoch() < known.epoch()) {
      return new Fenced(known.epoch());
    }
    if (known instanceof Open) {
      boolean repeated = known.number() == command.number() && known.epoch() == command.epoch();
      return repeated ? new Done() : new NoOpenSlot();
    }
    if (known != null && command.number() <= known.number()) {
      return new NoOpenSlot();
    }
    putOpen(
        id,
        new Open(
            command.transactionalId(),
            command.producerId(),
            command.epoch(),
            command.number(),
            Open.NO_RECORDS,
            timeMillis));
    return new Done();
  }

  /** Makes the attempt only if the transactional batch has an open slot of its epoch. */
  Applied append(PartitionId id, PartitionLog log, RecordBatch batch, Attempt attempt)
      throws IOException {
    if (batch.isControl()) {
      return new Invalid("a marker cannot be appended as a batch");
    }
    PartitionSlot known = slot(id, batch.producerId());
    if (known != null && batch.producerEpoch() < known.epoch()) {
      return new Fenced(known.epoch());
    }
    if (!(known instanceof Open open) || open.epoch() != batch.producerEpoch()) {
      return new NoOpenSlot();
    }
    return open.hasRecords() ? attempt.make() : appendFirst(id, log, open, attempt);
  }

  private Applied appendFirst(PartitionId id, PartitionLog log, Open slot, Attempt attempt)
      throws IOException {
    // Written even if the attempt fails, so that the flag is the same after a restart.
    SlotRows.putTransactional(rows(), id);
    slots.obtain(id).hasMarkers = true;
    // Not firstOpenOffset(): a transaction that ended earlier in this entry is not flushed yet.
    log.holdStableOffset(log.stableOffset());
    unsettled.add(id);
    Applied outcome = attempt.make();
    // A batch that had only duplicates has written nothing.
    if (outcome instanceof Appended(long baseOffset, boolean duplicate)
        && !duplicate
        && baseOffset < log.endOffset()) {
      putOpen(id, slot.withFirstOffset(baseOffset));
    }
    return outcome;
  }

  /** Stores the closed slot even without a partition, so that a late open is always rejected. */
  Applied close(CloseSlot command, int leaderEpoch, long timeMillis) throws IOException {
    PartitionId id = command.partition();
    TransactionEnd end = command.end();
    PartitionSlot known = slot(id, end.producerId());
    if (known != null && end.number() < known.number()) {
      return new Done();
    }
    short epoch = known == null ? end.epoch() : (short) Math.max(end.epoch(), known.epoch());
    Closed closed = new Closed(end.producerId(), epoch, end.number(), timeMillis);
    // A decision commits only its own transaction, never the records of an earlier one.
    boolean commit = end.commit() && known != null && end.number() == known.number();
    if (!commit && known instanceof Open open && open.hasRecords()) {
      ids.abort(id, open.producerId(), open.firstOffset());
    }
    SlotRows.put(rows(), id, closed);
    if (known instanceof Open open) {
      slots.obtain(id).open.remove(open.producerId());
      appendMarker(id, open, closed, commit, leaderEpoch);
    }
    return new Done();
  }

  private void appendMarker(
      PartitionId id, Open open, Closed closed, boolean commit, int leaderEpoch)
      throws IOException {
    PartitionLog log = partitions.log(id);
    if (log == null || !open.hasRecords()) {
      return;
    }
    long millis = closed.closedMillis();
    long offset =
        log.append(
            Marker.of(open.producerId(), closed.epoch(), commit, millis), leaderEpoch, millis);
    if (!commit) {
      OfPartition partition = slots.obtain(id);
      AbortedRows.put(
          rows(),
          id,
          new AbortedTransaction(open.producerId(), open.firstOffset(), offset),
          Math.min(partition.firstOpenOffset(), offset + 1));
      partition.lastAbortOffset = offset;
    }
    unsettled.add(id);
  }

  /** Call after the entry's changes are flushed: readers then find the rows that they need. */
  void raiseStableOffsets() {
    if (!unsettled.isEmpty()) {
      unsettled.forEach(this::holdStableOffset);
      unsettled.clear();
    }
  }

  /** Call after the log start offset has moved. */
  void trimmed(PartitionId id, long formerStartOffset, long startOffset) {
    OfPartition partition = slots.find(id);
    if (partition != null && partition.lastAbortOffset >= formerStartOffset) {
      AbortedRows.deleteBefore(rows(), id, startOffset);
    }
  }

  /**
   * Deletes the rows of a partition. Its {@code hasMarkers} stays true until the next expiry,
   * because a reader may still hold the log.
   */
  void dropped(PartitionId id) {
    OfPartition partition = slots.find(id);
    if (partition != null) {
      partition.open.clear();
    }
    SlotRows.deletePartition(rows(), id);
  }

  /** Restores the state of a partition that has moved here. The rows must be flushed. */
  void load(PartitionId id, PartitionLog log) {
    slots.load(id);
    log.holdStableOffset(slots.obtain(id).firstOpenOffset());
  }

  /**
   * @param spared the partitions whose rows must not change
   */
  Applied expire(long beforeMillis, Predicate<PartitionId> spared) throws IOException {
    changes.flush();
    SlotRows.forEach(
        keyed.rows(),
        (id, slot) -> {
          if (slot instanceof Closed closed
              && closed.closedMillis() < beforeMillis
              && !spared.test(id)) {
            SlotRows.delete(rows(), id, slot.producerId());
          }
        });
    slots.ids().removeIf(id -> partitions.log(id) == null);
    return new Done();
  }

  private void holdStableOffset(PartitionId id) {
    PartitionLog log = partitions.log(id);
    if (log != null) {
      log.holdStableOffset(slots.obtain(id).firstOpenOffset());
    }
  }

  private @Nullable PartitionSlot slot(PartitionId id, long producerId) {
    Open open = slots.open(id, producerId);
    return open != null ? open : SlotRows.get(rows(), id, producerId);
  }

  private void putOpen(PartitionId id, Open slot) {
    SlotRows.put(rows(), id, slot);
    slots.obtain(id).open.put(slot.producerId(), slot);
  }

  private RowChanges rows() {
    return changes.now().rows();
  }
}
