package dev.funes.replication.recovery;

import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.RowCommand;
import dev.funes.transaction.Participant;
import dev.funes.transaction.QueueSlot;
import java.util.List;

/** Gives a recovery the transaction slots of queues, whose rows only the queue engine knows. */
public interface QueueSlotRows {
  List<QueueSlot> read(OwnedRows rows, Participant.QueuePartition queue);

  /** Returns the command that stores a slot. A queue acts on a closed one when it is loaded. */
  RowCommand write(OwnedRows rows, Participant.QueuePartition queue, QueueSlot slot);
}
