package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.replication.command.TestCommands;
import dev.funes.transaction.TransactionEnd;

/** Commands of transactions, for tests. */
final class SlotCommands {
  private SlotCommands() {}

  static OpenSlot open(PartitionId id, long producerId, int epoch, long number) {
    return new OpenSlot(id, "app-" + producerId, producerId, (short) epoch, number);
  }

  static Append write(PartitionId id, long producerId, int epoch, int sequence, String value) {
    return new Append(
        id,
        RecordBatch.at(TestCommands.batch(value), 0)
            .withTransaction(producerId, (short) epoch, sequence));
  }

  static Append plain(PartitionId id, String value) {
    return new Append(id, TestCommands.batch(value));
  }

  static CloseSlot commit(PartitionId id, long producerId, int epoch, long number) {
    return new CloseSlot(id, new TransactionEnd(producerId, (short) epoch, number, true));
  }

  static CloseSlot abort(PartitionId id, long producerId, int epoch, long number) {
    return new CloseSlot(id, new TransactionEnd(producerId, (short) epoch, number, false));
  }
}
