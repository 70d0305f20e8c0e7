package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.TopicName;
import dev.funes.log.AppendPlace;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendInTerm;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.Command.DropPartition;
import dev.funes.replication.command.Command.ExpireProducers;
import dev.funes.replication.command.Command.OfSlots;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.Command.TrimBefore;
import java.nio.ByteBuffer;

/**
 * One command inside an entry: {@code [type:u8][length:i32][body]}. Type numbers are never used
 * again; those of consumer groups are in {@link GroupCommandCodec}. A batch is copied once on the
 * way in, and not at all on the way out.
 */
public final class CommandCodec {

  public static final int HEADER_BYTES = Byte.BYTES + Integer.BYTES;

  private static final byte APPEND = 1;
  private static final byte PUT_PARTITION = 2;
  private static final byte DROP_PARTITION = 3;
  private static final byte TRIM_BEFORE = 4;
  private static final byte EXPIRE_PRODUCERS = 7;
  private static final byte APPEND_EXPECTING = 8;
  private static final byte DIRECT_APPEND = 17;
  private static final byte APPEND_IN_TERM = 70;
  private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;

  private CommandCodec() {}

  /** Size of the command in an entry, its header with it. */
  public static int sizeBytes(Command command) {
    return HEADER_BYTES
        + switch (command) {
          case Append(_, ByteBuffer batch, long expected) ->
              Wire.PARTITION_BYTES + batch.remaining() + (expected < 0 ? 0 : Long.BYTES);
          case AppendInTerm(_, ByteBuffer batch, _) ->
              Wire.PARTITION_BYTES + Long.BYTES + batch.remaining();
          case DirectAppend(_, String name, _, _) ->
              Wire.PARTITION_BYTES
                  + Wire.stringBytes(name)
                  + PLACE_BYTES
                  + RecordBatch.HEADER_BYTES;
          case PutPartition(_, String name, _) ->
              Wire.PARTITION_BYTES + Wire.stringBytes(name) + Wire.SETTINGS_BYTES;
          case DropPartition _ -> Wire.PARTITION_BYTES;
          case TrimBefore _ -> Wire.PARTITION_BYTES + Long.BYTES;
          case GroupCommand ofGroup -> GroupCommandCodec.sizeBytes(ofGroup);
          case CompactionCommand compaction -> CompactionCommandCodec.sizeBytes(compaction);
          case TransactionCommand transaction -> TransactionCommandCodec.sizeBytes(transaction);
          case ExpireProducers _ -> Long.BYTES;
          case TierCommand tier -> TierCommandCodec.sizeBytes(tier);
          case RowCommand rows -> RowCommandCodec.sizeBytes(rows);
          case OfSlots slots -> SlotCommandCodec.sizeBytes(slots);
        };
  }

  static void encode(Command command, ByteBuffer out) {
    int start = out.position();
    out.position(start + HEADER_BYTES);
    byte type =
        switch (command) {
          case Append(PartitionId partition, ByteBuffer batch, long expected) -> {
            Wire.putPartition(out, partition);
            if (expected >= 0) {
              out.putLong(expected);
            }
            out.put(batch.duplicate());
            yield expected < 0 ? APPEND : APPEND_EXPECTING;
          }
          case AppendInTerm(PartitionId partition, ByteBuffer batch, long term) -> {
            Wire.putPartition(out, partition);
            out.putLong(term).put(batch.duplicate());
            yield APPEND_IN_TERM;
          }
          case DirectAppend(var partition, String name, AppendPlace place, ByteBuffer header) -> {
            Wire.putPartition(out, partition);
            Wire.putString(out, name);
            out.putLong(place.segment()).putInt(place.position());
            out.put(header.duplicate());
            yield DIRECT_APPEND;
          }
          case PutPartition put -> {
            Wire.putPartition(out, put.partition());
            Wire.putString(out, put.topicName());
            Wire.putSettings(out, put.settings());
            yield PUT_PARTITION;
          }
          case DropPartition(PartitionId partition) -> {
            Wire.putPartition(out, partition);
            yield DROP_PARTITION;
          }
          case TrimBefore(PartitionId partition, long startOffset) -> {
            Wire.putPartition(out, partition);
            out.putLong(startOffset);
            yield TRIM_BEFORE;
          }
          case ExpireProducers(long beforeMillis) -> {
            out.putLong(beforeMillis);
            yield EXPIRE_PRODUCERS;
          }
          case CompactionCommand compaction -> CompactionCommandCodec.encode(compaction, out);
          case TransactionCommand transaction -> TransactionCommandCodec.encode(transaction, out);
          case GroupCommand ofGroup -> GroupCommandCodec.encode(ofGroup, out);
          case OfSlots slots -> SlotCommandCodec.encode(slots, out);
          case RowCommand rows -> RowCommandCodec.encode(rows, out);
          case TierCommand tier -> TierCommandCodec.encode(tier, out);
        };
    out.put(start, type).putInt(start + Byte.BYTES, out.position() - start - HEADER_BYTES);
  }

  /**
   * The next command of an entry.
   *
   * @throws MalformedEntryException when it is not whole or not in range
   * @throws UnknownCommandException when a newer version wrote it
   */
  static Command decode(ByteBuffer in) {
    byte type = Wire.readByte(in);
    int length = Wire.readInt(in);
    Wire.need(in, length);
    ByteBuffer body = in.slice(in.position(), length);
    in.position(in.position() + length);
    Command command =
        switch (type) {
          case APPEND -> {
            PartitionId partition = Wire.readPartition(body);
            yield new Append(partition, Wire.readRest(body), Append.ANY_OFFSET);
          }
          case APPEND_EXPECTING -> {
            PartitionId partition = Wire.readPartition(body);
            long expected = Wire.readPositive(body);
            yield new Append(partition, Wire.readRest(body), expected);
          }
          case APPEND_IN_TERM -> {
            PartitionId partition = Wire.readPartition(body);
            long term = Wire.readPositive(body);
            yield new AppendInTerm(partition, Wire.readRest(body), term);
          }
          case DIRECT_APPEND -> decodeDirect(body);
          case PUT_PARTITION ->
              new PutPartition(
                  Wire.readPartition(body), Wire.readString(body), Wire.readSettings(body));
          case DROP_PARTITION -> new DropPartition(Wire.readPartition(body));
          case TRIM_BEFORE -> new TrimBefore(Wire.readPartition(body), Wire.readLong(body));
          case EXPIRE_PRODUCERS -> new ExpireProducers(Wire.readLong(body));
          default -> decodeOther(type, body);
        };
    Wire.readEnd(body);
    return command;
  }

  private static Command decodeOther(byte type, ByteBuffer body) {
    if (RowCommandCodec.hasType(type)) {
      return RowCommandCodec.decode(type, body);
    }
    if (TierCommandCodec.hasType(type)) {
      return TierCommandCodec.decode(type, body);
    }
    if (SlotCommandCodec.hasType(type)) {
      return SlotCommandCodec.decode(type, body);
    }
    if (CompactionCommandCodec.hasType(type)) {
      return CompactionCommandCodec.decode(type, body);
    }
    return TransactionCommandCodec.hasType(type)
        ? TransactionCommandCodec.decode(type, body)
        : GroupCommandCodec.decode(type, body);
  }

  private static DirectAppend decodeDirect(ByteBuffer body) {
    PartitionId partition = Wire.readPartition(body);
    String topicName = Wire.readString(body);
    // The name becomes a directory, so it is never taken on trust.
    String problem = TopicName.problem(topicName);
    if (problem != null) {
      throw new MalformedEntryException(problem);
    }
    try {
      AppendPlace place = new AppendPlace(Wire.readLong(body), Wire.readInt(body));
      Wire.need(body, RecordBatch.HEADER_BYTES);
      ByteBuffer header = body.slice(body.position(), RecordBatch.HEADER_BYTES);
      body.position(body.position() + RecordBatch.HEADER_BYTES);
      DirectAppend append = new DirectAppend(partition, topicName, place, header);
      append.batch(); // Throws when it says what cannot be.
      return append;
    } catch (IllegalArgumentException e) {
      throw new MalformedEntryException(String.valueOf(e.getMessage()));
    }
  }
}
