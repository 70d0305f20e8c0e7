package dev.funes.replication.command;

import dev.funes.replication.command.CompactionCommand.DiscardRewrite;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.PassDone;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import java.nio.ByteBuffer;

/** The bodies of {@link CompactionCommand}s. */
final class CompactionCommandCodec {
  private static final byte DISCARD_REWRITE = 30;
  private static final byte REWRITE_CHUNK = 31;
  private static final byte SWAP_SEGMENTS = 32;
  private static final byte PASS_DONE = 33;

  private CompactionCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= DISCARD_REWRITE && type <= PASS_DONE;
  }

  static int sizeBytes(CompactionCommand command) {
    return switch (command) {
      case DiscardRewrite _ -> 0;
      case RewriteChunk chunk ->
          WireFormat.PARTITION_BYTES + Long.BYTES + Integer.BYTES + chunk.bytes().remaining();
      case SwapSegments _ ->
          WireFormat.PARTITION_BYTES + 6 * Long.BYTES + Integer.BYTES + Byte.BYTES;
      case PassDone _ -> WireFormat.PARTITION_BYTES + 3 * Long.BYTES + Byte.BYTES;
    };
  }

  /** Returns the type. */
  static byte encode(CompactionCommand command, ByteBuffer out) {
    return switch (command) {
      case DiscardRewrite _ -> DISCARD_REWRITE;
      case RewriteChunk chunk -> {
        WireFormat.putPartition(out, chunk.partition());
        out.putLong(chunk.baseOffset()).putInt(chunk.position()).put(chunk.bytes().duplicate());
        yield REWRITE_CHUNK;
      }
      case SwapSegments swap -> {
        WireFormat.putPartition(out, swap.partition());
        out.putLong(swap.fromOffset())
            .putLong(swap.toOffset())
            .putInt(swap.crc())
            .putLong(swap.firstAppendMillis())
            .putLong(swap.lastAppendMillis())
            .putLong(swap.expected().swaps())
            .putLong(swap.expected().logStartOffset())
            .put(flag(swap.expected().reachesEnd()));
        yield SWAP_SEGMENTS;
      }
      case PassDone pass -> {
        WireFormat.putPartition(out, pass.partition());
        out.putLong(pass.cleanOffset())
            .putLong(pass.firstTombstone())
            .putLong(pass.tombstonesRemovedBelow())
            .put(flag(pass.unfinished()));
        yield PASS_DONE;
      }
    };
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  static CompactionCommand decode(byte type, ByteBuffer body) {
    return switch (type) {
      case DISCARD_REWRITE -> new DiscardRewrite();
      case REWRITE_CHUNK ->
          new RewriteChunk(
              WireFormat.readPartition(body),
              WireFormat.readNonNegative(body),
              WireFormat.readInt(body),
              WireFormat.readRest(body));
      case SWAP_SEGMENTS ->
          new SwapSegments(
              WireFormat.readPartition(body),
              WireFormat.readNonNegative(body),
              WireFormat.readNonNegative(body),
              WireFormat.readInt(body),
              WireFormat.readLong(body),
              WireFormat.readLong(body),
              new Expected(
                  WireFormat.readNonNegative(body),
                  WireFormat.readNonNegative(body),
                  WireFormat.readFlag(body)));
      case PASS_DONE ->
          new PassDone(
              WireFormat.readPartition(body),
              WireFormat.readNonNegative(body),
              WireFormat.readNonNegative(body),
              WireFormat.readNonNegative(body),
              WireFormat.readFlag(body));
      default -> throw new IllegalArgumentException("not a compaction command: type " + type);
    };
  }
}
