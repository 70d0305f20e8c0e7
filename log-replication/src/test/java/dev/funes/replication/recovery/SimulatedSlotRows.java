package dev.funes.replication.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.RowCommand;
import dev.funes.transaction.Participant;
import dev.funes.transaction.QueueSlot;
import java.util.ArrayList;
import java.util.List;

/** Stores each slot of a simulated queue as a row of text. */
final class SimulatedSlotRows implements QueueSlotRows {
  @Override
  public List<QueueSlot> read(OwnedRows rows, Participant.QueuePartition queue) {
    List<QueueSlot> slots = new ArrayList<>();
    rows.scan(
        queue.queueId(),
        (queue.id().partition() + " ").getBytes(UTF_8),
        (_, value) -> slots.add(decode(value)));
    return slots;
  }

  @Override
  public RowCommand write(OwnedRows rows, Participant.QueuePartition queue, QueueSlot slot) {
    String key = queue.id().partition() + " " + slot.producerId();
    String value =
        slot.producerId() + " " + slot.number() + " " + slot.status() + " " + slot.millis();
    var row = new RowCommand.Row(key.getBytes(UTF_8), value.getBytes(UTF_8));
    return new RowCommand.ChangeRows(
        queue.queueId(), rows.version(queue.queueId()), List.of(row), List.of());
  }

  static QueueSlot decode(byte[] value) {
    String[] fields = new String(value, UTF_8).split(" ", -1);
    return new QueueSlot(
        Long.parseLong(fields[0]),
        Long.parseLong(fields[1]),
        QueueSlot.Status.valueOf(fields[2]),
        Long.parseLong(fields[3]));
  }
}
