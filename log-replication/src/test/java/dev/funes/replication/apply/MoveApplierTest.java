package dev.funes.replication.apply;

import static dev.funes.replication.command.TestCommands.SMALL;
import static dev.funes.replication.command.TestCommands.batch;
import static dev.funes.replication.command.TestCommands.stamped;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import dev.funes.log.SegmentOrigin;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.MoveCommand.Activate;
import dev.funes.replication.command.MoveCommand.BeginCopy;
import dev.funes.replication.command.MoveCommand.CopyBatches;
import dev.funes.replication.command.MoveCommand.CopyPart;
import dev.funes.replication.command.MoveCommand.CopyRows;
import dev.funes.replication.command.MoveCommand.EndCopy;
import dev.funes.replication.command.MoveCommand.Remove;
import dev.funes.replication.command.MoveCommand.RowPage;
import dev.funes.replication.command.MoveCommand.Seal;
import dev.funes.replication.command.MoveCommand.Unseal;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.Moving;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.TierCommand;
import dev.funes.state.RowRange;
import dev.funes.transaction.TransactionEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of moves in one Raft group, also when they come late or the node crashes. */
class MoveApplierTest {
  private static final PartitionId ID = new PartitionId(1, 0);
  private static final Command PUT = new Command.PutPartition(ID, "orders", SMALL);
  private static final long QUEUE = 7;

  @TempDir Path directory;
  private StateHarness harness;
  private int index;

  @BeforeEach
  void open() throws IOException {
    harness = new StateHarness(directory.resolve("main"), Long.MAX_VALUE);
  }

  @AfterEach
  void close() {
    harness.abandon();
  }

  @Test
  void aSealedPartitionRejectsEveryChangeUntilItIsUnsealed() throws IOException {
    apply(PUT);
    apply(new Command.Append(ID, batch("a")));
    long version = ((Outcome.RowsChanged) apply(changeRows(0))).version();

    assertThat(apply(new Seal(ID, 5, List.of(QUEUE)))).isEqualTo(new Done());

    for (Command change : changes()) {
      assertThat(apply(change)).as("%s", change).isEqualTo(new Moving());
    }
    assertThat(apply(changeRows(version))).isInstanceOf(Outcome.VersionConflict.class);
    assertThat(StateHarness.values(harness.log(ID))).containsExactly("a");
    apply(new Unseal(ID, 4));
    assertThat(harness.state.moves().isClosed(ID)).as("after an earlier attempt's unseal").isTrue();
    apply(new Unseal(ID, 5));
    assertThat(apply(new Seal(ID, 5, List.of()))).as("a late seal").isInstanceOf(Invalid.class);
    assertThat(apply(new Command.Append(ID, batch("b")))).isEqualTo(new Appended(1, false));
  }

  @Test
  void onlyASealedPartitionIsRemovedAndItCannotBeCreatedAgain() throws IOException {
    apply(PUT);
    assertThat(apply(new Remove(ID, 5, List.of()))).isInstanceOf(Invalid.class);
    apply(new Seal(ID, 5, List.of()));
    assertThat(apply(new Remove(ID, 6, List.of()))).isInstanceOf(Invalid.class);

    assertThat(apply(new Remove(ID, 5, List.of()))).isEqualTo(new Done());

    harness.closeAndReopen();
    apply(new Unseal(ID, 9));
    for (Command change : changes()) {
      assertThat(apply(change)).as("%s", change).isEqualTo(new Moving());
    }
    assertThat(harness.state.partitions().all()).isEmpty();
    apply(new Command.DropPartition(ID));
    assertThat(harness.state.moves().all()).isEmpty();
  }

  @Test
  void aCopyIsHiddenAndAcceptsOnlyItsLatestAttempt() throws IOException {
    assertThat(apply(begin(5, 10, 0))).isEqualTo(new Appended(10, false));
    assertThat(apply(copy(5, 10, 10, false))).isEqualTo(new Done());
    harness.closeAndReopen();

    assertThat(harness.state.partitions().all()).isEmpty();
    for (Command change : changes()) {
      assertThat(apply(change)).as("%s", change).isEqualTo(new Moving());
    }
    assertThat(apply(begin(6, 10, 0))).as("it continues").isEqualTo(new Appended(11, false));
    assertThat(
            List.of(
                apply(copy(5, 10, 11, false)),
                apply(begin(6, 10, 0)),
                apply(copy(6, 10, 12, false))))
        .hasOnlyElementsOfType(Invalid.class);
    assertThat(apply(begin(7, 10, 1))).as("after a rewrite").isEqualTo(new Appended(10, false));
    assertThat(apply(begin(8, 20, 1))).as("after a trim").isEqualTo(new Appended(20, false));
    assertThat(apply(end(8, 21))).isEqualTo(new Outcome.Conflict(20));
    assertThat(apply(new Activate(ID, 9))).isInstanceOf(Invalid.class);
    apply(new Remove(ID, 8, List.of()));
    assertThat(apply(begin(8, 20, 1))).as("after a cancellation").isInstanceOf(Invalid.class);
  }

  @Test
  void aCorruptBatchDoesNotEnterTheCopy() throws IOException {
    apply(begin(5, 0, 0));
    CopyBatches corrupt = copy(5, 0, 0, false);
    corrupt.batches().put(corrupt.batches().limit() - 2, (byte) 'x');

    assertThat(apply(corrupt)).isInstanceOf(Invalid.class);
    assertThat(apply(end(5, 0))).isEqualTo(new Done());
  }

  /**
   * The partition leaves, returns with a rewritten segment and a batch in parts, and gets a record.
   */
  @Test
  void aRestartFromAnyCheckpointReachesTheSameState() throws IOException {
    ByteBuffer large = stamped("3", 3, 9);
    RowRange rows = OwnedRows.range(QUEUE, new byte[] {0}, new byte[] {9});
    byte[] key = OwnedRows.range(QUEUE, new byte[] {2}, new byte[] {3}).from();
    List<Command> log =
        List.of(
            PUT,
            new Command.Append(ID, batch("old")),
            changeRows(0),
            new Seal(ID, 5, List.of(QUEUE)),
            new Remove(ID, 5, List.of(rows)),
            begin(8, 0, 1),
            copy(8, 0, 0, true),
            copy(8, 0, 1, true),
            copy(8, 2, 2, false),
            new CopyPart(ID, 8, 0, large.slice(0, 10)),
            new CopyPart(ID, 8, 10, large.slice(10, large.remaining() - 10)),
            new CopyBatches(
                ID,
                8,
                new SegmentOrigin(2, false, 100, 200),
                0,
                large.remaining(),
                ByteBuffer.allocate(0)),
            new CopyRows(
                ID,
                8,
                List.of(new RowPage(rows, List.of(new RowCommand.Row(key, new byte[] {4}))))),
            end(8, 4),
            new Activate(ID, 8),
            new Remove(ID, 5, List.of(rows)),
            new Command.Append(ID, batch("4")));
    for (Command command : log) {
      assertThat(apply(command)).isNotInstanceOfAny(Invalid.class, Moving.class);
    }
    assertThat(StateHarness.values(harness.log(ID))).containsExactly("0", "1", "2", "3", "4");
    assertThat(((PartitionLog.Fetch.Batches) harness.log(ID).fetch(4, 1)).bytes())
        .as("the leader epoch continues, although the term is lower")
        .matches(bytes -> RecordBatch.at(bytes, 0).leaderEpoch() == 9);
    assertThat(harness.log(ID).segments())
        .extracting(SegmentInfo::baseOffset)
        .containsExactly(0L, 2L, 4L);
    assertThat(new OwnedRows(harness.state.keyed().rows()).get(QUEUE, new byte[] {1})).isNull();
    assertThat(new OwnedRows(harness.state.keyed().rows()).get(QUEUE, new byte[] {2}))
        .containsExactly(4);

    for (int checkpoint = 1; checkpoint < log.size(); checkpoint++) {
      StateHarness other = new StateHarness(directory.resolve("" + checkpoint), Long.MAX_VALUE);
      replay(other, log.subList(0, checkpoint));
      other.closeAndReopen();
      replay(other, log);
      other.crash();
      replay(other, log);
      assertThat(other.fingerprint())
          .as("checkpoint %d", checkpoint)
          .isEqualTo(harness.fingerprint());
      assertThat(other.log(ID).segments()).isEqualTo(harness.log(ID).segments());
      other.closeAndReopen();
      assertThat(other.fingerprint()).isEqualTo(harness.fingerprint());
      other.abandon();
    }
  }

  @Test
  void theStoredStateKeepsItsFormat() {
    assertThat(
            HexFormat.of()
                .formatHex(new MoveState(MoveState.Role.COPY, 5, 1, 6, List.of("a")).encode()))
        .isEqualTo("0102" + "0000000000000005" + "0000000000000001" + "00000006" + "000161");
    assertThat(MoveState.Role.values())
        .extracting(Enum::name)
        .containsExactly("OPEN", "SEALED", "COPY", "GONE");
  }

  private static List<Command> changes() {
    return List.of(
        PUT,
        new Command.Append(ID, batch("x")),
        new Command.TrimBefore(ID, 1),
        new Command.OpenSlot(ID, "writer", 1, (short) 0, 1),
        new Command.CloseSlot(ID, new TransactionEnd(1, (short) 0, 1, true)),
        new TierCommand.Offload(ID, 0),
        new CompactionCommand.RewriteChunk(ID, 0, 0, batch("x")),
        new CompactionCommand.PassDone(ID, 0, 0, 0, false));
  }

  private static Command changeRows(long version) {
    return new RowCommand.ChangeRows(
        QUEUE, version, List.of(new RowCommand.Row(new byte[] {1}, new byte[] {1})), List.of());
  }

  private static BeginCopy begin(long attempt, long firstOffset, long swaps) {
    return new BeginCopy(ID, attempt, "orders", SMALL, firstOffset, swaps, List.of());
  }

  private static CopyBatches copy(long attempt, long segment, long offset, boolean rewritten) {
    return new CopyBatches(
        ID,
        attempt,
        new SegmentOrigin(segment, rewritten, 100, 200),
        0,
        0,
        stamped("" + offset, offset, 9));
  }

  private static EndCopy end(long attempt, long endOffset) {
    return new EndCopy(ID, attempt, 0, endOffset, 9, "", List.of());
  }

  private Outcome apply(Command command) throws IOException {
    return harness.apply(++index, entry(command)).outcomes().getFirst();
  }

  private static void replay(StateHarness replica, List<Command> log) throws IOException {
    for (int next = Math.max(1, replica.resumesAt()); next <= log.size(); next++) {
      replica.apply(next, entry(log.get(next - 1)));
    }
  }

  private static DataEntry entry(Command command) {
    return new DataEntry(1_000_000, List.of(command));
  }
}
