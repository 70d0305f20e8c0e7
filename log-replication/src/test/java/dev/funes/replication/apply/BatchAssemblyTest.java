package dev.funes.replication.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How replicas apply a batch that arrives in parts. A checkpoint is due after every entry. */
class BatchAssemblyTest {
  private static final PartitionId PARTITION = new PartitionId(1, 0);
  private static final ByteBuffer BATCH = batch();
  private static final BatchPart FIRST = new BatchPart(1, 0, BATCH.slice(0, 30));
  private static final BatchPart SECOND =
      new BatchPart(1, 30, BATCH.slice(30, BATCH.remaining() - 30));
  private static final AppendParts APPEND = append(-1, AppendParts.ANY_TERM);

  @TempDir Path directory;

  private final List<DataEntry> raftLog = new ArrayList<>();
  private StateHarness replica;
  private long timeMillis = 1_000;

  @BeforeEach
  void start() throws IOException {
    replica = new StateHarness(directory, 1);
    apply(new Command.PutPartition(PARTITION, "orders", TestCommands.SMALL));
    replica.finishCheckpoints();
  }

  @AfterEach
  void stop() throws IOException {
    replica.state.close();
  }

  @Test
  void aRetryIsRecognizedAsADuplicate() throws IOException {
    assertThat(apply(FIRST, SECOND, APPEND)).isEqualTo(new Appended(0, false));
    assertThat(apply(FIRST, SECOND, APPEND)).isEqualTo(new Appended(0, true));

    assertThat(StateHarness.values(replica.log(PARTITION))).containsExactly("large");
  }

  @Test
  void theExpectedOffsetAndTermAreChecked() throws IOException {
    assertThat(apply(FIRST, SECOND, append(1, AppendParts.ANY_TERM)))
        .isEqualTo(new Outcome.Conflict(0));
    assertThat(apply(FIRST, SECOND, append(-1, 2))).isEqualTo(new Outcome.Conflict(0));
    assertThat(apply(FIRST, SECOND, append(-1, 3))).isEqualTo(new Appended(0, false));
  }

  @Test
  void nothingIsAppendedUnlessAllPartsAreOfTheBatch() throws IOException {
    BatchPart ofAnother = new BatchPart(2, 30, SECOND.bytes());

    assertThat(apply(FIRST, APPEND)).isEqualTo(AppendParts.INCOMPLETE);
    assertThat(apply(SECOND, APPEND)).isEqualTo(AppendParts.INCOMPLETE);
    assertThat(apply(FIRST, ofAnother, APPEND)).isEqualTo(AppendParts.INCOMPLETE);
    assertThat(apply(FIRST, SECOND, SECOND, APPEND)).isEqualTo(AppendParts.INCOMPLETE);
    assertThat(replica.log(PARTITION).endOffset()).isZero();
  }

  @Test
  void aReplicaThatRestartsAfterAnyPartStillAppends() throws IOException {
    for (Command command : List.of(FIRST, SECOND, APPEND)) {
      apply(command);
      replica.finishCheckpoints();
      replica.closeAndReopen();
      replay();
      replica.crash();
      replay();
    }

    assertThat(StateHarness.values(replica.log(PARTITION))).containsExactly("large");
  }

  @Test
  void checkpointsResumeAfterANewTermOrASilentLeader() throws IOException {
    apply(FIRST, SECOND);
    assertThat(replica.background).isEmpty();
    timeMillis += BatchAssembly.IDLE_MILLIS_MAX + 1;
    apply(new Command.ExpireProducers(0));
    assertThat(replica.background).hasSize(1);
    replica.finishCheckpoints();

    apply(FIRST, SECOND);
    replica.state.advance(4, raftLog.size());
    replica.state.takeCheckpoint();
    assertThat(replica.background).hasSize(1);
  }

  /** Applies each command in an entry of its own, and returns the last outcome. */
  private Outcome apply(Command... commands) throws IOException {
    Outcome last = null;
    for (Command command : commands) {
      raftLog.add(new DataEntry(timeMillis, List.of(command)));
      last = replica.apply(raftLog.size() - 1, raftLog.getLast()).outcomes().getFirst();
    }
    return last;
  }

  private void replay() throws IOException {
    for (int index = replica.resumesAt(); index < raftLog.size(); index++) {
      replica.apply(index, raftLog.get(index));
    }
  }

  private static AppendParts append(long expectedOffset, long term) {
    return new AppendParts(PARTITION, 1, BATCH.remaining(), expectedOffset, term);
  }

  private static ByteBuffer batch() {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1_000);
    assertThat(builder.append(0, null, "large".getBytes(UTF_8), List.of())).isTrue();
    return builder.producer(7, (short) 0, 0).build();
  }
}
