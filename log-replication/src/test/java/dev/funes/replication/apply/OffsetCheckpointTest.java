package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetCheckpointTest {
  @Test
  void manyCommittedOffsetsMakeACheckpointDue(@TempDir Path directory) throws IOException {
    StateHarness replica = new StateHarness(directory, 256 << 20);
    List<GroupOffset> offsets =
        IntStream.range(0, 10_000)
            .mapToObj(partition -> new GroupOffset(1, partition, new CommittedOffset(1, -1, "", 0)))
            .toList();
    try {
      for (int index = 0; index < 27; index++) {
        replica.apply(
            index, new DataEntry(1, List.of(new CommitOffsets("g" + index, "", 0, offsets))));
        replica.state.takeCheckpoint();
        replica.finishCheckpoints();
      }
      assertThat(replica.resumesAt()).isEqualTo(25);
    } finally {
      replica.state.close();
    }
  }
}
