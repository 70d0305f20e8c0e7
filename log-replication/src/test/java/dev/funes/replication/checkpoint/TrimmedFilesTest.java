package dev.funes.replication.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.SegmentPrefix;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.disk.PartitionFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrimmedFilesTest {
  private static final PartitionId ID = new PartitionId(1, 0);

  @TempDir Path directory;

  @Test
  void areDeletedWithoutWaitingForTheRegularCheckpoint() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE);
    PartitionFiles files = new PartitionFiles(directory.resolve(PartitionFiles.DIRECTORY));
    Path segment = SegmentPrefix.file(files.directory(ID, "orders"), 0);
    replica.apply(0, entry(new Command.PutPartition(ID, "orders", TestCommands.SMALL)));
    replica.apply(1, entry(new Command.Append(ID, TestCommands.batch("a", "b"))));
    replica.apply(2, entry(new Command.TrimBefore(ID, 1)));
    replica.nowMillis.addAndGet(Checkpointer.DROPPED_CHECKPOINT_MILLIS);
    replica.state.takeCheckpoint();
    assertThat(replica.background).as("no segment is free yet").isEmpty();

    replica.apply(3, entry(new Command.TrimBefore(ID, 2)));
    assertThat(segment).exists();
    replica.finishCheckpoints();

    assertThat(segment).doesNotExist();
    replica.crash();
    assertThat(replica.log(ID).logStartOffset()).isEqualTo(2);
    replica.state.close();
  }

  @Test
  void stayForABackupAndGoWhenItEnds() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    PartitionFiles files = new PartitionFiles(directory.resolve(PartitionFiles.DIRECTORY));
    Path segment = SegmentPrefix.file(files.directory(ID, "orders"), 0);
    replica.diskIsShort = true;
    replica.apply(0, entry(new Command.PutPartition(ID, "orders", TestCommands.SMALL)));
    replica.apply(1, entry(new Command.Append(ID, TestCommands.batch("a", "b"))));
    var capture = replica.state.capture(directory.resolve("capture"));
    replica.finishCheckpoints();
    assertThat(replica.state.checkpointer().withholdsNeededSpace()).isFalse();

    replica.apply(2, entry(new Command.TrimBefore(ID, 2)));
    replica.finishCheckpoints();
    assertThat(segment).exists();
    assertThat(replica.state.checkpointer().withholdsNeededSpace()).isTrue();

    capture.release().run();
    replica.finishCheckpoints();
    assertThat(segment).doesNotExist();
    assertThat(replica.state.checkpointer().withholdsNeededSpace()).isFalse();
    replica.state.close();
  }

  @Test
  void theRaftLogIsReleasedAlthoughNoSegmentWasFreed() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE);
    long keepMillis = ReplicaLimits.DEFAULTS.raftLogKeepMillis();
    replica.apply(0, entry(new Command.PutPartition(ID, "orders", TestCommands.SMALL)));
    int last = Checkpointer.DROPPED_BYTES / 50_000;
    for (int index = 1; index <= last; index++) {
      replica.apply(index, entry(new Command.Append(ID, TestCommands.batch("x".repeat(50_000)))));
    }
    assertThat(replica.background).isEmpty();

    replica.nowMillis.addAndGet(keepMillis);
    replica.state.takeCheckpoint();
    replica.finishCheckpoints();
    replica.nowMillis.addAndGet(keepMillis);

    assertThat(replica.state.purgeBound().index()).isEqualTo(last);
    replica.state.close();
  }

  private static DataEntry entry(Command command) {
    return new DataEntry(1_000, List.of(command));
  }
}
