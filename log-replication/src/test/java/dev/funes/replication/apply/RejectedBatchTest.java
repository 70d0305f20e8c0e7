package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.AppendPlace;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** After a crash, a replica still knows that an entry whose batch it discarded is committed. */
class RejectedBatchTest {
  private static final PartitionId ID = new PartitionId(1, 0);
  private static final int TERM = 3;
  private static final int REJECTED_INDEX = 2;
  private static final long PRODUCER = 7;

  @TempDir Path directory;

  private StateHarness replica;
  private AppendPlace end;

  private record Direct(DataEntry entry, ByteBuffer data) {}

  @BeforeEach
  void appendOneBatch() throws IOException {
    replica = new StateHarness(directory, Long.MAX_VALUE);
    replica.apply(0, entry(new Command.PutPartition(ID, "orders", TestCommands.SMALL)));
    replica.apply(1, entry(new Append(ID, TestCommands.batch(PRODUCER, 1, 0, "first"))));
    end = Objects.requireNonNull(replica.log(ID).endPlace());
  }

  @AfterEach
  void close() {
    replica.state.abandon();
  }

  static Stream<Arguments> rejections() {
    return Stream.of(
        Arguments.of(new Outcome.Appended(0, true), TestCommands.batch(PRODUCER, 1, 0, "x"), 1),
        Arguments.of(new Outcome.OutOfOrder(1, 5), TestCommands.batch(PRODUCER, 1, 5, "x"), 1),
        Arguments.of(new Outcome.Fenced((short) 1), TestCommands.batch(PRODUCER, 0, 1, "x"), 1),
        Arguments.of(new Outcome.UnknownProducer(), TestCommands.batch(8, 0, 5, "x"), 1),
        Arguments.of(new Outcome.Conflict(1), TestCommands.batch("x"), 2));
  }

  @ParameterizedTest
  @MethodSource("rejections")
  void whenApplyOverwritesTheBatch(Applied outcome, ByteBuffer batch, int offset)
      throws IOException {
    Direct rejected = direct(ID, batch, offset, TERM);
    write(REJECTED_INDEX, rejected);

    assertThat(replica.apply(REJECTED_INDEX, rejected.entry).outcomes()).containsExactly(outcome);
    replica.apply(REJECTED_INDEX + 1, entry(new Append(ID, TestCommands.batch("next"))));
    replica.crash();

    assertThat(isIntact(rejected)).isFalse();
    assertThat(replica.state.data().committedIndex()).isEqualTo(REJECTED_INDEX);
  }

  @Test
  void whenThePartitionIsUnknown() throws IOException {
    Direct rejected = direct(new PartitionId(2, 0), TestCommands.batch("x"), 1, TERM);
    write(REJECTED_INDEX, rejected);

    assertThat(replica.apply(REJECTED_INDEX, rejected.entry).outcomes())
        .containsExactly(new Outcome.UnknownPartition());
    replica.crash();

    assertThat(replica.state.data().committedIndex()).isEqualTo(REJECTED_INDEX);
  }

  @Test
  void whenARestartedFollowerOverwritesTheBatchBeforeItAppliesIt() throws IOException {
    Direct rejected = direct(ID, TestCommands.batch(PRODUCER, 1, 0, "first"), 1, TERM);
    write(REJECTED_INDEX, rejected);
    replica.crash();

    replica.state.data().leaderCommitted(REJECTED_INDEX);
    write(REJECTED_INDEX + 1, direct(ID, TestCommands.batch("next"), 1, TERM));
    replica.crash();

    assertThat(isIntact(rejected)).isFalse();
    assertThat(replica.state.data().committedIndex()).isEqualTo(REJECTED_INDEX);
  }

  @Test
  void whenAFollowerReceivesAPlaceholder() throws IOException {
    Direct rejected = direct(ID, TestCommands.batch("x"), 2, TERM);
    ByteBuffer placeholder = replica.state.data().read(TERM, rejected.entry.encode()).bytes();

    write(REJECTED_INDEX, new Direct(rejected.entry, placeholder));
    replica.crash();

    assertThat(replica.state.data().committedIndex()).isEqualTo(REJECTED_INDEX);
  }

  @Test
  void aBatchPlacedInAnEarlierTermIsNotNeededAndProvesNoCommit() throws IOException {
    Direct stale = direct(ID, TestCommands.batch("x"), 1, TERM - 1);
    ByteBuffer placeholder = replica.state.data().read(TERM, stale.entry.encode()).bytes();

    write(REJECTED_INDEX, new Direct(stale.entry, placeholder));

    assertThat(isIntact(stale)).isTrue();
    assertThat(replica.state.data().committedIndex()).isEqualTo(-1);
    assertThat(replica.apply(REJECTED_INDEX, stale.entry).outcomes())
        .containsExactly(new Outcome.Conflict(1));
  }

  @Test
  void anAcceptedBatchCostsNoExtraFsync() throws IOException {
    Direct accepted = direct(ID, TestCommands.batch("x"), 1, TERM);
    replica.state.data().leaderCommitted(1);
    write(2, accepted);

    assertThat(replica.apply(2, accepted.entry).outcomes())
        .containsExactly(new Outcome.Appended(1, false));
    assertThat(directory.resolve(CommitMark.FILE)).doesNotExist();
  }

  @Test
  void aCorruptMarkProvesNoCommit() throws IOException {
    CommitMark.open(directory).sync(41);
    Path file = directory.resolve(CommitMark.FILE);
    byte[] intact = Files.readAllBytes(file);
    assertThat(CommitMark.open(directory).index()).isEqualTo(41);

    for (int i = 0; i < intact.length; i++) {
      byte[] corrupt = intact.clone();
      corrupt[i] ^= 1;
      Files.write(file, corrupt);
      assertThat(CommitMark.open(directory).index()).as("byte %d", i).isEqualTo(-1);
    }
  }

  private Direct direct(PartitionId id, ByteBuffer batch, long offset, int term) {
    ByteBuffer header = RecordBatch.at(batch, 0).stampedHeader(offset, term);
    ByteBuffer data = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    data.put(0, header, 0, RecordBatch.HEADER_BYTES);
    return new Direct(entry(new DirectAppend(id, "orders", end, header.slice())), data);
  }

  private void write(int index, Direct direct) throws IOException {
    replica.state.data().write(TERM, index, direct.entry.encode(), List.of(direct.data));
    replica.state.data().force();
  }

  private boolean isIntact(Direct direct) {
    return replica.state.data().read(TERM, direct.entry.encode()).intact();
  }

  private static DataEntry entry(Command command) {
    return new DataEntry(1_000, List.of(command));
  }
}
