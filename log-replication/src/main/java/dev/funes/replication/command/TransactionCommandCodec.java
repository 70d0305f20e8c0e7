package dev.funes.replication.command;

import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.AddParticipants;
import dev.funes.replication.command.TransactionCommand.CompleteTransaction;
import dev.funes.replication.command.TransactionCommand.EndKeepingEpoch;
import dev.funes.replication.command.TransactionCommand.EndTransaction;
import dev.funes.replication.command.TransactionCommand.ExpireTransactions;
import dev.funes.replication.command.TransactionCommand.InitTransactions;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionEnd;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bodies of {@link TransactionCommand}s. A flag precedes a value that may be absent. */
final class TransactionCommandCodec {
  private static final byte INIT = 40;
  private static final byte ADD = 41;
  private static final byte END = 42;
  private static final byte END_KEEPING_EPOCH = 43;
  private static final byte ABORT = 44;
  private static final byte COMPLETE = 45;
  private static final byte EXPIRE = 46;

  private static final int FLAG_BYTES = Byte.BYTES;
  private static final int PAIR_BYTES = Long.BYTES + Short.BYTES;

  private TransactionCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= INIT && type <= EXPIRE;
  }

  static int sizeBytes(TransactionCommand command) {
    return switch (command) {
      case InitTransactions(String id, var delivered, _, _, var previous) ->
          headBytes(id, delivered)
              + 2 * Integer.BYTES
              + FLAG_BYTES
              + (previous == null ? 0 : PAIR_BYTES);
      case AddParticipants(String id, var delivered, _, var participants) ->
          headBytes(id, delivered)
              + PAIR_BYTES
              + Integer.BYTES
              + participants.stream().mapToInt(TransactionCommandCodec::participantBytes).sum();
      case EndTransaction end -> Wire.stringBytes(end.id()) + PAIR_BYTES + FLAG_BYTES;
      case EndKeepingEpoch end -> Wire.stringBytes(end.id()) + PAIR_BYTES + FLAG_BYTES + Long.BYTES;
      case AbortTransaction abort -> Wire.stringBytes(abort.id()) + Long.BYTES + FLAG_BYTES;
      case CompleteTransaction complete ->
          Wire.stringBytes(complete.id()) + Wire.TRANSACTION_END_BYTES;
      case ExpireTransactions _ -> Long.BYTES;
    };
  }

  /** Returns the type. */
  static byte encode(TransactionCommand command, ByteBuffer out) {
    return switch (command) {
      case InitTransactions(
              String id,
              var delivered,
              var raftGroup,
              int timeoutMillis,
              var previous) -> {
        putHead(out, id, delivered);
        out.putInt(raftGroup.value()).putInt(timeoutMillis).put(flag(previous != null));
        if (previous != null) {
          putPair(out, previous);
        }
        yield INIT;
      }
      case AddParticipants(String id, var delivered, var producer, var participants) -> {
        putHead(out, id, delivered);
        putPair(out, producer).putInt(participants.size());
        participants.forEach(participant -> putParticipant(out, participant));
        yield ADD;
      }
      case EndTransaction(String id, var producer, boolean commit) -> {
        Wire.putString(out, id);
        putPair(out, producer).put(flag(commit));
        yield END;
      }
      case EndKeepingEpoch(String id, var producer, boolean commit, long number) -> {
        Wire.putString(out, id);
        putPair(out, producer).put(flag(commit)).putLong(number);
        yield END_KEEPING_EPOCH;
      }
      case AbortTransaction(String id, long number, boolean timedOut) -> {
        Wire.putString(out, id);
        out.putLong(number).put(flag(timedOut));
        yield ABORT;
      }
      case CompleteTransaction(String id, var delivered) -> {
        Wire.putString(out, id);
        Wire.putTransactionEnd(out, delivered);
        yield COMPLETE;
      }
      case ExpireTransactions(long beforeMillis) -> {
        out.putLong(beforeMillis);
        yield EXPIRE;
      }
    };
  }

  static TransactionCommand decode(byte type, ByteBuffer in) {
    if (type == EXPIRE) {
      return new ExpireTransactions(Wire.readLong(in));
    }
    String id = Wire.readString(in);
    return switch (type) {
      case INIT ->
          new InitTransactions(
              id,
              readDelivered(in),
              readRaftGroup(in),
              Wire.readInt(in),
              Wire.readFlag(in) ? readPair(in) : null);
      case ADD -> new AddParticipants(id, readDelivered(in), readPair(in), readParticipants(in));
      case END -> new EndTransaction(id, readPair(in), Wire.readFlag(in));
      case END_KEEPING_EPOCH ->
          new EndKeepingEpoch(id, readPair(in), Wire.readFlag(in), Wire.readLong(in));
      case ABORT -> new AbortTransaction(id, Wire.readLong(in), Wire.readFlag(in));
      case COMPLETE -> new CompleteTransaction(id, Wire.readTransactionEnd(in));
      default -> throw new IllegalArgumentException("expected a transaction command, was " + type);
    };
  }

  private static int headBytes(String id, @Nullable TransactionEnd delivered) {
    return Wire.stringBytes(id) + FLAG_BYTES + (delivered == null ? 0 : Wire.TRANSACTION_END_BYTES);
  }

  private static int participantBytes(Participant participant) {
    return FLAG_BYTES
        + switch (participant) {
          case Participant.Partition _ -> Wire.PARTITION_BYTES;
          case Participant.Group(String name) -> Wire.stringBytes(name);
        };
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  private static void putHead(ByteBuffer out, String id, @Nullable TransactionEnd delivered) {
    Wire.putString(out, id);
    out.put(flag(delivered != null));
    if (delivered != null) {
      Wire.putTransactionEnd(out, delivered);
    }
  }

  private static ByteBuffer putPair(ByteBuffer out, ProducerPair pair) {
    return out.putLong(pair.producerId()).putShort(pair.epoch());
  }

  private static void putParticipant(ByteBuffer out, Participant participant) {
    switch (participant) {
      case Participant.Partition(var id) -> Wire.putPartition(out.put(flag(false)), id);
      case Participant.Group(String name) -> Wire.putString(out.put(flag(true)), name);
    }
  }

  private static RaftGroupId readRaftGroup(ByteBuffer in) {
    int value = Wire.readInt(in);
    if (value < 1) {
      throw new MalformedEntryException("expected a data Raft group, was " + value);
    }
    return new RaftGroupId(value);
  }

  private static ProducerPair readPair(ByteBuffer in) {
    Wire.need(in, PAIR_BYTES);
    return new ProducerPair(in.getLong(), in.getShort());
  }

  private static @Nullable TransactionEnd readDelivered(ByteBuffer in) {
    return Wire.readFlag(in) ? Wire.readTransactionEnd(in) : null;
  }

  private static List<Participant> readParticipants(ByteBuffer in) {
    List<Participant> participants = new ArrayList<>();
    for (int left = Wire.readCount(in, FLAG_BYTES + Short.BYTES); left > 0; left--) {
      participants.add(
          Wire.readFlag(in)
              ? new Participant.Group(Wire.readString(in))
              : new Participant.Partition(Wire.readPartition(in)));
    }
    return participants;
  }
}
