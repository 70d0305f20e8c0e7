package dev.funes.broker.queue.engine.rows;

import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.recovery.QueueSlotRows;
import dev.funes.transaction.Participant;
import dev.funes.transaction.QueueSlot;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes the transaction slots of queues that no node serves. */
public final class RecoveredSlots implements QueueSlotRows {
  @Override
  public List<QueueSlot> read(OwnedRows rows, Participant.QueuePartition queue) {
    int partition = queue.id().partition();
    List<QueueSlot> slots = new ArrayList<>();
    new ReplicaRows(rows, queue.queueId())
        .scan(
            RowKeys.of(partition, RowKeys.SLOT),
            RowKeys.end(partition, RowKeys.SLOT),
            row -> slots.add(RowValues.slot(row)));
    return slots;
  }

  @Override
  public RowCommand write(OwnedRows rows, Participant.QueuePartition queue, QueueSlot slot) {
    var row =
        new RowCommand.Row(
            RowKeys.of(queue.id().partition(), RowKeys.SLOT, slot.producerId()),
            RowValues.of(slot));
    return new RowCommand.ChangeRows(
        queue.queueId(), rows.version(queue.queueId()), List.of(row), List.of());
  }
}
