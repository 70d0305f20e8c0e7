package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.record.Filler;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Rewrites for tests. */
public final class TestSwaps {
  private static final int CUT = 20;

  private TestSwaps() {}

  /** Two chunks and a swap that replace a range with one filler. */
  public static List<Command> emptying(
      PartitionId id, long from, long to, long earlierSwaps, long logStartOffset) {
    return emptying(id, from, to, new Expected(earlierSwaps, logStartOffset, false));
  }

  public static List<Command> emptying(PartitionId id, long from, long to, Expected expected) {
    ByteBuffer filler = Filler.of(from, to, 3);
    CRC32C crc = new CRC32C();
    crc.update(filler.duplicate());
    return List.of(
        new RewriteChunk(id, from, 0, filler.slice(0, CUT)),
        new RewriteChunk(id, from, CUT, filler.slice(CUT, Filler.BYTES - CUT)),
        new SwapSegments(id, from, to, (int) crc.getValue(), 0, 0, expected));
  }
}
