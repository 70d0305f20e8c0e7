package dev.funes.replication.metadata;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionMoves;
import dev.funes.replication.command.WireFormat;
import dev.funes.replication.metadata.MoveMetadataCommand.BeginAttempt;
import dev.funes.replication.metadata.MoveMetadataCommand.Cancel;
import dev.funes.replication.metadata.MoveMetadataCommand.Defer;
import dev.funes.replication.metadata.MoveMetadataCommand.Destination;
import dev.funes.replication.metadata.MoveMetadataCommand.Finish;
import dev.funes.replication.metadata.MoveMetadataCommand.Start;
import dev.funes.replication.metadata.MoveMetadataCommand.Switch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes the {@link MoveMetadataCommand}s, and the moves in a snapshot. */
@SuppressWarnings("EnumOrdinal") // PartitionMovesTest pins the order of the phases.
final class MoveWire {
  private static final byte START = 110;
  private static final byte CANCEL = 111;
  private static final byte BEGIN_ATTEMPT = 112;
  private static final byte SWITCH = 113;
  private static final byte FINISH = 114;
  private static final byte DEFER = 115;

  private static final int DESTINATION_BYTES = WireFormat.PARTITION_BYTES + Integer.BYTES;
  private static final int MOVE_BYTES =
      DESTINATION_BYTES + Integer.BYTES + Byte.BYTES + 2 * Long.BYTES;
  private static final int EPOCH_BYTES = 2 * Long.BYTES;

  private MoveWire() {}

  static boolean hasType(byte type) {
    return type >= START && type <= DEFER;
  }

  static ByteBuffer encode(MoveMetadataCommand command) {
    return switch (command) {
      case Start(List<Destination> moves, long bytesPerSecond) -> {
        ByteBuffer out =
            MetadataCommand.header(
                START, Integer.BYTES + moves.size() * DESTINATION_BYTES + Long.BYTES);
        out.putInt(moves.size());
        moves.forEach(move -> put(out, move.partition()).putInt(move.to().value()));
        yield out.putLong(bytesPerSecond).flip();
      }
      case Cancel(List<PartitionId> partitions) -> {
        ByteBuffer out =
            MetadataCommand.header(
                CANCEL, Integer.BYTES + partitions.size() * WireFormat.PARTITION_BYTES);
        out.putInt(partitions.size());
        partitions.forEach(partition -> put(out, partition));
        yield out.flip();
      }
      case BeginAttempt(PartitionId partition, long attempt, long next) ->
          header(BEGIN_ATTEMPT, partition, 2).putLong(attempt).putLong(next).flip();
      case Switch(PartitionId partition, long attempt) ->
          header(SWITCH, partition, 1).putLong(attempt).flip();
      case Defer(PartitionId partition, long attempt) ->
          header(DEFER, partition, 1).putLong(attempt).flip();
      case Finish(PartitionId partition, long attempt) ->
          header(FINISH, partition, 1).putLong(attempt).flip();
    };
  }

  static MoveMetadataCommand decode(byte type, ByteBuffer in) {
    return switch (type) {
      case START ->
          new Start(
              PlacementWire.readList(
                  in,
                  DESTINATION_BYTES,
                  _ -> new Destination(WireFormat.readPartition(in), PlacementWire.readGroup(in))),
              WireFormat.readLong(in));
      case CANCEL ->
          new Cancel(
              PlacementWire.readList(in, WireFormat.PARTITION_BYTES, WireFormat::readPartition));
      case BEGIN_ATTEMPT ->
          new BeginAttempt(
              WireFormat.readPartition(in), WireFormat.readLong(in), WireFormat.readLong(in));
      case SWITCH -> new Switch(WireFormat.readPartition(in), WireFormat.readLong(in));
      case DEFER -> new Defer(WireFormat.readPartition(in), WireFormat.readLong(in));
      case FINISH -> new Finish(WireFormat.readPartition(in), WireFormat.readLong(in));
      default -> throw new IllegalArgumentException("not a command of a move: type " + type);
    };
  }

  static ByteBuffer encode(PartitionMoves moves) {
    ByteBuffer out =
        ByteBuffer.allocate(
            2 * Integer.BYTES
                + moves.all().size() * MOVE_BYTES
                + moves.epochs().size() * EPOCH_BYTES);
    out.putInt(moves.all().size());
    for (PartitionMove move : moves.all()) {
      put(out, move.partition()).putInt(move.from().value()).putInt(move.to().value());
      out.put((byte) move.phase().ordinal()).putLong(move.attempt()).putLong(move.bytesPerSecond());
    }
    out.putInt(moves.epochs().size());
    new TreeMap<>(moves.epochs()).forEach((topicId, epoch) -> out.putLong(topicId).putLong(epoch));
    return out.flip();
  }

  static PartitionMoves readMoves(ByteBuffer in) {
    List<PartitionMove> moves = PlacementWire.readList(in, MOVE_BYTES, MoveWire::readMove);
    Map<Long, Long> epochs = new HashMap<>();
    for (int left = WireFormat.readCount(in, EPOCH_BYTES); left > 0; left--) {
      epochs.put(in.getLong(), in.getLong());
    }
    return new PartitionMoves(moves, epochs);
  }

  private static PartitionMove readMove(ByteBuffer in) {
    return new PartitionMove(
        WireFormat.readPartition(in),
        PlacementWire.readGroup(in),
        PlacementWire.readGroup(in),
        WireFormat.readConstant(in, PartitionMove.Phase.values()),
        WireFormat.readLong(in),
        WireFormat.readLong(in));
  }

  private static ByteBuffer header(byte type, PartitionId partition, int numbers) {
    return put(
        MetadataCommand.header(type, WireFormat.PARTITION_BYTES + numbers * Long.BYTES), partition);
  }

  private static ByteBuffer put(ByteBuffer out, PartitionId partition) {
    WireFormat.putPartition(out, partition);
    return out;
  }
}
