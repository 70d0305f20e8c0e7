package dev.funes.replication.command;

import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.AddParticipants;
import dev.funes.replication.command.TransactionCommand.CompleteTransaction;
import dev.funes.replication.command.TransactionCommand.EndKeepingEpoch;
import dev.funes.replication.command.TransactionCommand.EndTransaction;
import dev.funes.replication.command.TransactionCommand.ExpireTransactions;
import dev.funes.replication.command.TransactionCommand.ExtendTransaction;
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
  private static final byte EXTEND = 47;

  // The kinds of participants.
  private static final byte PARTITION = 0;
  private static final byte GROUP = 1;
  private static final byte QUEUE = 2;

  private static final int FLAG_BYTES = Byte.BYTES;
  private static final int PAIR_BYTES = Long.BYTES + Short.BYTES;

  private TransactionCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= INIT && type <= EXTEND;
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
      case EndTransaction end -> WireFormat.stringBytes(end.id()) + PAIR_BYTES + FLAG_BYTES;
      case EndKeepingEpoch end ->
          WireFormat.stringBytes(end.id()) + PAIR_BYTES + FLAG_BYTES + Long.BYTES;
      case AbortTransaction abort -> WireFormat.stringBytes(abort.id()) + Long.BYTES + FLAG_BYTES;
      case CompleteTransaction complete ->
          WireFormat.stringBytes(complete.id()) + WireFormat.TRANSACTION_END_BYTES;
      case ExtendTransaction extend ->
          WireFormat.stringBytes(extend.id()) + PAIR_BYTES + Integer.BYTES;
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
        WireFormat.putString(out, id);
        putPair(out, producer).put(flag(commit));
        yield END;
      }
      case EndKeepingEpoch(String id, var producer, boolean commit, long number) -> {
        WireFormat.putString(out, id);
        putPair(out, producer).put(flag(commit)).putLong(number);
        yield END_KEEPING_EPOCH;
      }
      case AbortTransaction(String id, long number, boolean timedOut) -> {
        WireFormat.putString(out, id);
        out.putLong(number).put(flag(timedOut));
        yield ABORT;
      }
      case CompleteTransaction(String id, var delivered) -> {
        WireFormat.putString(out, id);
        WireFormat.putTransactionEnd(out, delivered);
        yield COMPLETE;
      }
      case ExtendTransaction(String id, var producer, int timeoutMillis) -> {
        WireFormat.putString(out, id);
        putPair(out, producer).putInt(timeoutMillis);
        yield EXTEND;
      }
      case ExpireTransactions(long beforeMillis) -> {
        out.putLong(beforeMillis);
        yield EXPIRE;
      }
    };
  }

  static TransactionCommand decode(byte type, ByteBuffer in) {
    if (type == EXPIRE) {
      return new ExpireTransactions(WireFormat.readLong(in));
    }
    String id = WireFormat.readString(in);
    return switch (type) {
      case INIT ->
          new InitTransactions(
              id,
              readDelivered(in),
              readRaftGroup(in),
              WireFormat.readInt(in),
              WireFormat.readFlag(in) ? readPair(in) : null);
      case ADD -> new AddParticipants(id, readDelivered(in), readPair(in), readParticipants(in));
      case END -> new EndTransaction(id, readPair(in), WireFormat.readFlag(in));
      case END_KEEPING_EPOCH ->
          new EndKeepingEpoch(id, readPair(in), WireFormat.readFlag(in), WireFormat.readLong(in));
      case ABORT -> new AbortTransaction(id, WireFormat.readLong(in), WireFormat.readFlag(in));
      case EXTEND -> new ExtendTransaction(id, readPair(in), WireFormat.readInt(in));
      case COMPLETE -> new CompleteTransaction(id, WireFormat.readTransactionEnd(in));
      default -> throw new IllegalArgumentException("expected a transaction command, was " + type);
    };
  }

  private static int headBytes(String id, @Nullable TransactionEnd delivered) {
    return WireFormat.stringBytes(id)
        + FLAG_BYTES
        + (delivered == null ? 0 : WireFormat.TRANSACTION_END_BYTES);
  }

  private static int participantBytes(Participant participant) {
    return FLAG_BYTES
        + switch (participant) {
          case Participant.QueuePartition _ -> Long.BYTES + WireFormat.PARTITION_BYTES;
          case Participant.Partition _ -> WireFormat.PARTITION_BYTES;
          case Participant.Group(String name) -> WireFormat.stringBytes(name);
        };
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  private static void putHead(ByteBuffer out, String id, @Nullable TransactionEnd delivered) {
    WireFormat.putString(out, id);
    out.put(flag(delivered != null));
    if (delivered != null) {
      WireFormat.putTransactionEnd(out, delivered);
    }
  }

  private static ByteBuffer putPair(ByteBuffer out, ProducerPair pair) {
    return out.putLong(pair.producerId()).putShort(pair.epoch());
  }

  private static void putParticipant(ByteBuffer out, Participant participant) {
    switch (participant) {
      case Participant.Partition(var id) -> WireFormat.putPartition(out.put(PARTITION), id);
      case Participant.QueuePartition(long queueId, var id) ->
          WireFormat.putPartition(out.put(QUEUE).putLong(queueId), id);
      case Participant.Group(String name) -> WireFormat.putString(out.put(GROUP), name);
    }
  }

  private static RaftGroupId readRaftGroup(ByteBuffer in) {
    int value = WireFormat.readInt(in);
    if (value < 1) {
      throw new MalformedEntryException("expected a data Raft group, was " + value);
    }
    return new RaftGroupId(value);
  }

  private static ProducerPair readPair(ByteBuffer in) {
    WireFormat.requireRemaining(in, PAIR_BYTES);
    return new ProducerPair(in.getLong(), in.getShort());
  }

  private static @Nullable TransactionEnd readDelivered(ByteBuffer in) {
    return WireFormat.readFlag(in) ? WireFormat.readTransactionEnd(in) : null;
  }

  private static List<Participant> readParticipants(ByteBuffer in) {
    List<Participant> participants = new ArrayList<>();
    for (int left = WireFormat.readCount(in, FLAG_BYTES + Short.BYTES); left > 0; left--) {
      participants.add(readParticipant(in));
    }
    return participants;
  }

  private static Participant readParticipant(ByteBuffer in) {
    WireFormat.requireRemaining(in, Byte.BYTES);
    byte kind = in.get();
    return switch (kind) {
      case PARTITION -> new Participant.Partition(WireFormat.readPartition(in));
      case GROUP -> new Participant.Group(WireFormat.readString(in));
      case QUEUE ->
          new Participant.QueuePartition(WireFormat.readLong(in), WireFormat.readPartition(in));
      default -> throw new MalformedEntryException("expected a kind of participant, was " + kind);
    };
  }
}
