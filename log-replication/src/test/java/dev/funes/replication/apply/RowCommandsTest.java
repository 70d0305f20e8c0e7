package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.Outcome.RowsChanged;
import dev.funes.replication.command.Outcome.VersionConflict;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.Row;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowCommandsTest {
  private static final long OWNER = 7;
  private static final byte[] KEY = {1};

  @TempDir Path directory;

  @Test
  void rowsAfterAppendsRequireNewBatchesAtTheExpectedOffsets() throws IOException {
    PartitionId partition = new PartitionId(1, 0);
    StateHarness replica = new StateHarness(directory, 1 << 20);
    replica.apply(1, entry(new Command.PutPartition(partition, "jobs", TestCommands.SMALL)));
    Command append = new Command.Append(partition, TestCommands.batch(9, 0, 0, "a"));

    // Expected in turn: a duplicate, a wrong offset, no such command twice, and the real append.
    var outcomes =
        replica
            .apply(
                2,
                entry(
                    append,
                    append,
                    after(1, 0),
                    after(0, 1),
                    after(-1, 0),
                    after(5, 0),
                    after(0, 0)))
            .outcomes();

    assertThat(outcomes.subList(2, 6)).containsOnly(Command.RowsAfterAppends.MISPREDICTED);
    assertThat(outcomes.getLast()).isEqualTo(new RowsChanged(2));
    replica.abandon();
  }

  @Test
  void aVersionNeverRepeatsAndIsVisibleInsideItsEntry() throws IOException {
    StateHarness replica = new StateHarness(directory, 1 << 20);
    String empty = replica.state.keyed().digest().hex();

    assertThat(replica.apply(5, entry(put(0), put(0), put(5))).outcomes())
        .containsExactly(new RowsChanged(5), new VersionConflict(5), new VersionConflict(5));
    String withRow = replica.state.keyed().digest().hex();
    assertThat(
            replica.apply(6, entry(new ChangeRows(OWNER, 5, List.of(), List.of(KEY)))).outcomes())
        .containsExactly(new RowsChanged(6));
    assertThat(replica.apply(7, entry(put(0), put(5))).outcomes())
        .as("an owner without rows keeps its version")
        .containsOnly(new VersionConflict(6));
    assertThat(List.of(empty, withRow, replica.state.keyed().digest().hex()))
        .doesNotHaveDuplicates();
    replica.abandon();
  }

  @Test
  void rowChangesInFlightDoNotTurnOffDirectAppends() throws IOException {
    PartitionId partition = new PartitionId(1, 0);
    try (DirectPair pair = new DirectPair(directory, 1)) {
      pair.submit(new Command.PutPartition(partition, "jobs", TestCommands.SMALL));
      pair.applyAll();

      assertThat(pair.submit(put(0), new Command.Append(partition, TestCommands.batch("a"))))
          .isTrue();
      pair.submit(put(1));
      assertThat(pair.submit(new Command.Append(partition, TestCommands.batch("b")))).isTrue();
      pair.applyAll();

      assertThat(StateHarness.values(pair.follower.log(partition))).containsExactly("a", "b");
      assertThat(pair.follower.fingerprint()).isEqualTo(pair.leader.fingerprint());
    }
  }

  @Test
  void theLayoutIsFixedAndEveryTruncationIsRejected() {
    ByteBuffer encoded =
        entry(
                new ChangeRows(
                    OWNER, 9, List.of(new Row(KEY, new byte[] {2, 3})), List.of(new byte[] {4})),
                new RowCommand.DropOwner(OWNER, 9),
                new Command.RowsAfterAppends(
                    List.of(new Command.ExpectedAppend(2, 3)),
                    new ChangeRows(OWNER, 9, List.of(), List.of())))
            .encode();
    byte[] bytes = new byte[encoded.remaining()];
    encoded.duplicate().get(bytes);

    String head = "0000000000000007" + "0000000000000009";
    assertThat(HexFormat.of().formatHex(bytes))
        .endsWith(
            "3c00000024"
                + head
                + "00000001"
                + "000101"
                + "000000020203"
                + "00000001"
                + "000104"
                + "3d00000010"
                + head
                + "3e00000028"
                + "00000001"
                + "000000020000000000000003"
                + head
                + "0000000000000000");
    assertThat(DataEntry.decode(encoded.duplicate()).encode()).isEqualTo(encoded);
    for (int length = 0; length < bytes.length; length++) {
      ByteBuffer truncated = ByteBuffer.wrap(bytes, 0, length);
      assertThatThrownBy(() -> DataEntry.decode(truncated))
          .isInstanceOf(MalformedEntryException.class);
    }
  }

  private static Command after(int position, long baseOffset) {
    return new Command.RowsAfterAppends(
        List.of(new Command.ExpectedAppend(position, baseOffset)), put(0));
  }

  private static ChangeRows put(long expectedVersion) {
    return new ChangeRows(OWNER, expectedVersion, List.of(new Row(KEY, KEY)), List.of());
  }

  private static DataEntry entry(Command... commands) {
    return new DataEntry(1, List.of(commands));
  }
}
