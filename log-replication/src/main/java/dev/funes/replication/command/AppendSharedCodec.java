package dev.funes.replication.command;

import dev.funes.replication.command.AppendShared.InParts;
import dev.funes.replication.command.AppendShared.Inline;
import dev.funes.replication.command.AppendShared.Target;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes the body of {@link AppendShared}: the targets, and then the records or their id. */
final class AppendSharedCodec {
  private static final byte INLINE = 120;
  private static final byte IN_PARTS = 121;
  private static final int TARGET_BYTES =
      WireFormat.PARTITION_BYTES + Long.BYTES + Short.BYTES + 3 * Integer.BYTES;

  private AppendSharedCodec() {}

  static boolean hasType(byte type) {
    return type == INLINE || type == IN_PARTS;
  }

  static int sizeBytes(AppendShared append) {
    int bytes = Integer.BYTES;
    for (Target target : append.targets()) {
      bytes += TARGET_BYTES + Short.BYTES * target.indexes().size();
    }
    return bytes
        + switch (append.records()) {
          case Inline(ByteBuffer batch) -> batch.remaining();
          case InParts _ -> Long.BYTES + Integer.BYTES + Byte.BYTES;
        };
  }

  /** Returns the type of the command. */
  static byte encode(AppendShared append, ByteBuffer out) {
    out.putInt(append.targets().size());
    for (Target target : append.targets()) {
      WireFormat.putPartition(out, target.partition());
      out.putLong(target.producerId()).putShort(target.producerEpoch());
      out.putInt(target.baseSequence()).putInt(target.sizeBytes()).putInt(target.indexes().size());
      target.indexes().forEach(index -> out.putShort(index.shortValue()));
    }
    return switch (append.records()) {
      case Inline(ByteBuffer batch) -> {
        out.put(batch.duplicate());
        yield INLINE;
      }
      case InParts(long batchId, int sizeBytes, boolean isLastUse) -> {
        out.putLong(batchId).putInt(sizeBytes).put((byte) (isLastUse ? 1 : 0));
        yield IN_PARTS;
      }
    };
  }

  static AppendShared decode(byte type, ByteBuffer in) {
    List<Target> targets = new ArrayList<>();
    for (int left = WireFormat.readCount(in, TARGET_BYTES); left > 0; left--) {
      targets.add(
          new Target(
              WireFormat.readPartition(in),
              WireFormat.readLong(in),
              WireFormat.readShort(in),
              WireFormat.readInt(in),
              WireFormat.readInt(in),
              readIndexes(in)));
    }
    return new AppendShared(
        type == INLINE
            ? new Inline(WireFormat.readRest(in))
            : new InParts(WireFormat.readLong(in), WireFormat.readInt(in), WireFormat.readFlag(in)),
        targets);
  }

  private static List<Integer> readIndexes(ByteBuffer in) {
    int count = WireFormat.readCount(in, Short.BYTES);
    List<Integer> indexes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      indexes.add(Short.toUnsignedInt(in.getShort()));
    }
    return indexes;
  }
}
