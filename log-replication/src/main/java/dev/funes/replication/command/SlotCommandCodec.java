package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.Command.ExpireSlots;
import dev.funes.replication.command.Command.OfSlots;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.transaction.TransactionEnd;
import java.nio.ByteBuffer;

/** The bodies of the commands for the slots of partitions. */
final class SlotCommandCodec {

  private static final byte OPEN_SLOT = 50;
  private static final byte CLOSE_SLOT = 51;
  private static final byte EXPIRE_SLOTS = 52;

  /** Partition, producer id, epoch and number. */
  private static final int SLOT_BYTES = WireFormat.PARTITION_BYTES + 2 * Long.BYTES + Short.BYTES;

  private SlotCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= OPEN_SLOT && type <= EXPIRE_SLOTS;
  }

  static int sizeBytes(OfSlots command) {
    return switch (command) {
      case OpenSlot open -> SLOT_BYTES + WireFormat.stringBytes(open.transactionalId());
      case CloseSlot _ -> WireFormat.PARTITION_BYTES + WireFormat.TRANSACTION_END_BYTES;
      case ExpireSlots _ -> Long.BYTES;
    };
  }

  /** Writes the body and returns the type. */
  static byte encode(OfSlots command, ByteBuffer out) {
    return switch (command) {
      case OpenSlot open -> {
        WireFormat.putPartition(out, open.partition());
        WireFormat.putString(out, open.transactionalId());
        out.putLong(open.producerId()).putShort(open.epoch()).putLong(open.number());
        yield OPEN_SLOT;
      }
      case CloseSlot(PartitionId partition, TransactionEnd end) -> {
        WireFormat.putPartition(out, partition);
        WireFormat.putTransactionEnd(out, end);
        yield CLOSE_SLOT;
      }
      case ExpireSlots(long beforeMillis) -> {
        out.putLong(beforeMillis);
        yield EXPIRE_SLOTS;
      }
    };
  }

  static OfSlots decode(byte type, ByteBuffer in) {
    return switch (type) {
      case OPEN_SLOT ->
          new OpenSlot(
              WireFormat.readPartition(in),
              WireFormat.readString(in),
              WireFormat.readNonNegative(in),
              WireFormat.readShort(in),
              WireFormat.readLong(in));
      case CLOSE_SLOT ->
          new CloseSlot(WireFormat.readPartition(in), WireFormat.readTransactionEnd(in));
      default -> new ExpireSlots(WireFormat.readLong(in));
    };
  }
}
