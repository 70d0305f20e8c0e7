package dev.funes.replication.command;

import dev.funes.replication.command.TransactionOutcome.Accepted;
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.transaction.TransactionRecordCodec;
import java.nio.ByteBuffer;

/**
 * Encodes a {@link TransactionOutcome} in an {@link EntryReply}: 1 and a record, or 0 and a name.
 */
final class TransactionOutcomeCodec {
  private TransactionOutcomeCodec() {}

  static int sizeBytes(TransactionOutcome outcome) {
    return Byte.BYTES
        + switch (outcome) {
          case Accepted _ -> TransactionRecordCodec.BYTES;
          case Rejection rejection -> WireFormat.stringBytes(rejection.name());
        };
  }

  static void encode(TransactionOutcome outcome, ByteBuffer out) {
    switch (outcome) {
      case Accepted(var record) -> out.put((byte) 1).put(TransactionRecordCodec.encode(record));
      case Rejection rejection -> WireFormat.putString(out.put((byte) 0), rejection.name());
    }
  }

  static TransactionOutcome decode(ByteBuffer in) {
    if (!WireFormat.readFlag(in)) {
      return Rejection.valueOf(WireFormat.readString(in));
    }
    WireFormat.requireRemaining(in, TransactionRecordCodec.BYTES);
    return new Accepted(TransactionRecordCodec.decode(in));
  }
}
