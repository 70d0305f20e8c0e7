package dev.funes.replication.command;

import dev.funes.log.RemoteSegment;
import dev.funes.replication.command.TierCommand.AddRemoteSegment;
import dev.funes.replication.command.TierCommand.Offload;
import dev.funes.replication.command.TierCommand.SetNamespace;
import java.nio.ByteBuffer;

/** The bodies of {@link TierCommand}s. */
public final class TierCommandCodec {
  private static final byte SET_NAMESPACE = 93;
  private static final byte ADD_REMOTE_SEGMENT = 94;
  private static final byte OFFLOAD = 95;

  private TierCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= SET_NAMESPACE && type <= OFFLOAD;
  }

  static int sizeBytes(TierCommand command) {
    return switch (command) {
      case SetNamespace(String namespace) -> WireFormat.stringBytes(namespace);
      case AddRemoteSegment add ->
          WireFormat.PARTITION_BYTES + 2 * Long.BYTES + sizeBytes(add.segment());
      case Offload _ -> WireFormat.PARTITION_BYTES + Long.BYTES;
    };
  }

  public static int sizeBytes(RemoteSegment segment) {
    return 5 * Long.BYTES + Integer.BYTES + WireFormat.stringBytes(segment.name());
  }

  /** Returns the type. */
  static byte encode(TierCommand command, ByteBuffer out) {
    return switch (command) {
      case SetNamespace(String namespace) -> {
        WireFormat.putString(out, namespace);
        yield SET_NAMESPACE;
      }
      case AddRemoteSegment add -> {
        WireFormat.putPartition(out, add.partition());
        putSegment(out.putLong(add.term()).putLong(add.generation()), add.segment());
        yield ADD_REMOTE_SEGMENT;
      }
      case Offload offload -> {
        WireFormat.putPartition(out, offload.partition());
        out.putLong(offload.offset());
        yield OFFLOAD;
      }
    };
  }

  static TierCommand decode(byte type, ByteBuffer body) {
    return switch (type) {
      case SET_NAMESPACE -> new SetNamespace(WireFormat.readString(body));
      case ADD_REMOTE_SEGMENT ->
          new AddRemoteSegment(
              WireFormat.readPartition(body),
              WireFormat.readNonNegative(body),
              WireFormat.readNonNegative(body),
              readSegment(body));
      case OFFLOAD -> new Offload(WireFormat.readPartition(body), WireFormat.readNonNegative(body));
      default -> throw new IllegalArgumentException("not a tier command: type " + type);
    };
  }

  public static void putSegment(ByteBuffer out, RemoteSegment segment) {
    out.putLong(segment.baseOffset())
        .putLong(segment.nextOffset())
        .putInt(segment.sizeBytes())
        .putLong(segment.recordCount())
        .putLong(segment.lastAppendMillis())
        .putLong(segment.maxTimestampMillis());
    WireFormat.putString(out, segment.name());
  }

  public static RemoteSegment readSegment(ByteBuffer in) {
    return new RemoteSegment(
        WireFormat.readNonNegative(in),
        WireFormat.readNonNegative(in),
        WireFormat.readInt(in),
        WireFormat.readNonNegative(in),
        WireFormat.readLong(in),
        WireFormat.readLong(in),
        WireFormat.readString(in));
  }
}
