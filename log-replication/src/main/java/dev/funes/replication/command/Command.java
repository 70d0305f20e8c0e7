package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.log.AppendPlace;
import dev.funes.log.LogSettings;
import dev.funes.record.RecordBatch;
import dev.funes.transaction.TransactionEnd;
import java.nio.ByteBuffer;

/** Everything that may enter the Raft log of a data raft group. */
public sealed interface Command
    permits Command.OfPartition,
        Command.ExpireProducers,
        Command.OfSlots,
        GroupCommand,
        CompactionCommand,
        TierCommand,
        TransactionCommand,
        RowCommand {

  /** Concerns one partition. */
  sealed interface OfPartition extends Command
      permits AppendInTerm,
          Append,
          DirectAppend,
          PutPartition,
          DropPartition,
          TrimBefore,
          CloseSlot,
          TierCommand.AddRemoteSegment,
          TierCommand.Offload {
    PartitionId partition();
  }

  /**
   * An append that is valid only in the Raft term in which the leader chose its records. In another
   * term its outcome is {@link Outcome.Conflict}. Requires feature level 4.
   */
  record AppendInTerm(PartitionId partition, ByteBuffer batch, long term) implements OfPartition {}

  /**
   * One validated record batch for the end of a partition. The bytes must not change until the
   * outcome is known: they are copied once, into the Raft entry.
   *
   * @param expectedOffset append only if the partition ends here; {@link #ANY_OFFSET}: wherever it
   *     does
   */
  record Append(PartitionId partition, ByteBuffer batch, long expectedOffset)
      implements OfPartition {
    public static final long ANY_OFFSET = -1;

    public Append {
      if (expectedOffset < ANY_OFFSET) {
        throw new IllegalArgumentException("expected offset -1 or more, was " + expectedOffset);
      }
    }

    /** Wherever the partition ends. */
    public Append(PartitionId partition, ByteBuffer batch) {
      this(partition, batch, ANY_OFFSET);
    }
  }

  /**
   * A batch that is in the partition's segment already, and only there: the entry has its header.
   * Appended only if the partition ends at the offset, and in the leader's term, that the header
   * names. Where the partition ends in another place, the batch is copied there.
   *
   * @param topicName as in {@link PutPartition}: a replica may not have come to that yet
   * @param header as it lies there, with base offset and leader epoch
   */
  record DirectAppend(PartitionId partition, String topicName, AppendPlace place, ByteBuffer header)
      implements OfPartition {

    /** The header as that of a batch of which nothing else is here. */
    public RecordBatch batch() {
      return RecordBatch.headerAt(header, header.position());
    }
  }

  /** Makes a partition, or gives the one that is there these settings. */
  record PutPartition(PartitionId partition, String topicName, LogSettings settings)
      implements OfPartition {}

  /** Removes a partition of a deleted topic. */
  record DropPartition(PartitionId partition) implements OfPartition {}

  /** Moves the log start offset forward. An offset beyond the end changes nothing. */
  record TrimBefore(PartitionId partition, long startOffset) implements OfPartition {}

  /** Forgets the producers that were last heard of before this time. */
  record ExpireProducers(long beforeMillis) implements Command {}

  /** Changes the slots that partitions keep for transactional producers. */
  sealed interface OfSlots extends Command {}

  /**
   * Lets a partition accept the batches of a transaction whose coordinator has recorded the
   * partition. Rejected if the transaction has already ended there.
   */
  record OpenSlot(
      PartitionId partition, String transactionalId, long producerId, short epoch, long number)
      implements OfSlots {}

  /**
   * Ends a transaction in a partition, with a marker if it has records there. The outcome is always
   * {@link Outcome.Done}, also for a repeated or late command and for an unknown partition.
   */
  record CloseSlot(PartitionId partition, TransactionEnd end) implements OfSlots, OfPartition {}

  /** Deletes the slots of partitions that were closed before this time. */
  record ExpireSlots(long beforeMillis) implements OfSlots {}
}
