package dev.funes.replication.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.CompactionCommand.DiscardRewrite;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.PassDone;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactionCommandCodecTest {
  private static final PartitionId ID = new PartitionId(1, 2);
  private static final DataEntry ENTRY =
      new DataEntry(
          3,
          List.of(
              new RewriteChunk(ID, 4, 5, ByteBuffer.wrap(new byte[] {6, 7})),
              new SwapSegments(ID, 8, 9, -10, 11, 12, new Expected(13, 14, true)),
              new DiscardRewrite(),
              new PassDone(ID, 15, PassDone.NONE, 16, true)));

  @Test
  void commandsSurviveARoundTrip() {
    assertThat(DataEntry.decode(ENTRY.encode())).isEqualTo(ENTRY);
  }

  @Test
  void truncatedOrAlteredBytesFailOnlyInKnownWays() {
    byte[] whole = ENTRY.encode().array();
    for (int i = 0; i < whole.length; i++) {
      byte[] altered = whole.clone();
      altered[i] ^= (byte) 0x81;
      TestCommands.onlyKnownFailures(altered, DataEntry::decode);
      TestCommands.onlyKnownFailures(Arrays.copyOf(whole, i), DataEntry::decode);
    }
  }
}
