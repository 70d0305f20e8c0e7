package dev.funes.replication.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.PartitionId;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.disk.DirectoryOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a checkpoint is taken, which files it frees, and what a restart recovers. */
class CheckpointTest {

  private static final PartitionId PARTITION = new PartitionId(1, 0);
  private static final Command PUT =
      new Command.PutPartition(PARTITION, "orders", TestCommands.SMALL);

  @TempDir Path directory;
  private int index;

  @Test
  void aCheckpointIsPublishedOnlyWhenItIsDurable() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    apply(replica, PUT);

    assertThat(replica.state.latestCheckpoint()).isEqualTo(TermIndexed.NONE);
    replica.finishCheckpoints();
    assertThat(replica.state.latestCheckpoint()).isEqualTo(new TermIndexed(3, 0));
    replica.state.close();
  }

  @Test
  void aTimedCheckpointRequiresANewEntry() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    replica.nowMillis.addAndGet(Long.MAX_VALUE / 2);
    replica.state.takeCheckpoint();
    assertThat(replica.background).isEmpty();

    apply(replica, PUT);
    assertThat(replica.background).hasSize(1);
    replica.abandon();
  }

  @Test
  void aRestartWithoutACheckpointBeginsEmpty() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(replica, PUT);
    apply(replica, append("a"));

    replica.crash();

    assertThat(replica.state.partitions().all()).isEmpty();
    assertThat(partitionDirectories()).as("the Raft log may come to it again").hasSize(1);
    replica.state.foundUpTo(-1);
    index = 0;
    apply(replica, new Command.PutPartition(new PartitionId(2, 0), "other", TestCommands.SMALL));
    replica.state.close();
    assertThat(partitionDirectories())
        .as("it has not")
        .containsExactly(directory.resolve("partitions/other-0.2"));
  }

  @Test
  void aDroppedPartitionKeepsItsFilesUntilACheckpointWithoutItIsDurable() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    apply(replica, PUT);
    apply(replica, append("a"));
    replica.finishCheckpoints();
    apply(replica, append("b"));
    replica.finishCheckpoints();
    int dropped = index;
    apply(replica, new Command.DropPartition(PARTITION));

    assertThat(replica.state.partitions().log(PARTITION)).isNull();
    assertThat(partitionDirectories()).hasSize(1);
    replica.crash();
    assertThat(replica.resumesAt()).isEqualTo(dropped);
    assertThat(replica.log(PARTITION).endOffset()).isEqualTo(2);

    index = dropped;
    apply(replica, new Command.DropPartition(PARTITION));
    replica.finishCheckpoints();
    assertThat(partitionDirectories()).isEmpty();
    replica.state.close();
  }

  @Test
  void aCheckpointComesSoonForTheFilesOfADroppedPartition() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(replica, PUT);
    replica.nowMillis.addAndGet(10 * Checkpointer.DROPPED_CHECKPOINT_MILLIS);
    apply(replica, append("a"));
    assertThat(replica.background).as("nothing is urgent").isEmpty();

    apply(replica, new Command.DropPartition(PARTITION));
    replica.finishCheckpoints();

    assertThat(partitionDirectories()).isEmpty();
    replica.state.close();
  }

  @Test
  void aLargeDropTriggersOneImmediateCheckpoint() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(replica, PUT);
    while (replica.log(PARTITION).sizeBytes() < Checkpointer.DROPPED_BYTES) {
      apply(replica, append("x".repeat(500_000)));
    }

    apply(replica, new Command.DropPartition(PARTITION));
    replica.finishCheckpoints();

    assertThat(partitionDirectories()).isEmpty();
    apply(replica, PUT);
    apply(replica, new Command.DropPartition(PARTITION));
    assertThat(replica.background).as("this one was small").isEmpty();
    replica.state.close();
  }

  @Test
  void aRecreatedPartitionPreservesTheFilesOfTheDroppedOne() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    apply(replica, PUT);
    replica.finishCheckpoints();
    apply(replica, append("first life"));
    replica.finishCheckpoints();
    Map<String, String> atCheckpoint = replica.fingerprint();
    int dropped = index;
    List<Command> after =
        List.of(
            new Command.DropPartition(PARTITION),
            PUT,
            append("second life"),
            new Command.DropPartition(PARTITION),
            PUT,
            append("third life"));
    for (Command command : after) {
      apply(replica, command);
    }
    assertThat(replica.log(PARTITION).endOffset()).isEqualTo(1);
    Map<String, String> atEnd = replica.fingerprint();

    replica.crash();

    assertThat(replica.resumesAt()).isEqualTo(dropped);
    assertThat(replica.fingerprint()).isEqualTo(atCheckpoint);
    assertThat(partitionDirectories()).hasSize(1);
    index = dropped;
    for (Command command : after) {
      apply(replica, command);
    }
    assertThat(replica.fingerprint()).isEqualTo(atEnd);
    replica.finishCheckpoints();
    replica.closeAndReopen();
    assertThat(replica.fingerprint()).isEqualTo(atEnd);
    assertThat(partitionDirectories()).hasSize(1);
    replica.state.close();
  }

  @Test
  void aNameOfTheGreatestLengthFitsIntoADirectoryName() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    PartitionId id = new PartitionId(Long.MAX_VALUE, 9_999);
    apply(replica, new Command.PutPartition(id, "n".repeat(249), TestCommands.SMALL));

    assertThat(apply(replica, new Command.Append(id, TestCommands.batch("a"))).outcomes())
        .containsExactly(new Appended(0, false));
    replica.closeAndReopen();
    assertThat(replica.log(id).endOffset()).isEqualTo(1);
    replica.state.close();
  }

  @Test
  void aFailedCheckpointStopsTheNodeAndNamesTheFile() throws IOException {
    StateHarness replica = new StateHarness(directory, 1);
    apply(replica, PUT);
    Path prepared = directory.resolve("checkpoints").resolve("0.tmp");
    DirectoryOperations.deleteTree(prepared);
    Files.writeString(prepared, "in the way");

    replica.finishCheckpoints();

    assertThat(replica.fatal).singleElement().asString().contains(prepared.toString());
    replica.abandon();
  }

  @Test
  void anEntryOfANewerVersionStopsTheNodeAndGarbageDoesNot() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);

    ByteBuffer garbage = ByteBuffer.wrap(new byte[] {1, 2, 3});
    assertThat(EntryReply.decode(replica.state.apply(3, 0, garbage)).outcomes()).isEmpty();
    assertThatThrownBy(() -> replica.state.apply(3, 1, ByteBuffer.wrap(new byte[] {9})))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("entry 1")
        .hasMessageContaining("version 9");
    replica.state.close();
    assertThat(Files.exists(directory.resolve("checkpoints").resolve("0")))
        .as("no checkpoint of a state that failed")
        .isFalse();
  }

  @Test
  void invalidBatchesAreRejectedDeterministically() throws IOException {
    StateHarness replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(replica, PUT);
    ByteBuffer whole = TestCommands.batch("a", "b");

    assertThat(
            apply(
                    replica,
                    new Command.Append(PARTITION, ByteBuffer.allocate(0)),
                    new Command.Append(PARTITION, ByteBuffer.allocate(100)),
                    new Command.Append(PARTITION, whole.duplicate().limit(whole.limit() - 1)),
                    new Command.PutPartition(PARTITION, "../escape", TestCommands.SMALL))
                .outcomes())
        .hasSize(4)
        .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Invalid.class));
    assertThat(replica.log(PARTITION).endOffset()).isZero();
    replica.state.close();
  }

  private static Command append(String value) {
    return new Command.Append(PARTITION, TestCommands.batch(value));
  }

  private EntryReply apply(StateHarness replica, Command... commands) throws IOException {
    return replica.apply(index++, new DataEntry(1_000, List.of(commands)));
  }

  private List<Path> partitionDirectories() throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve("partitions"))) {
      return all.toList();
    }
  }
}
