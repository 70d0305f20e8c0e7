package dev.funes.replication.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.record.Compression;
import dev.funes.record.Header;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.AppendShared.InParts;
import dev.funes.replication.command.AppendShared.Target;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How replicas apply batches that share their records. A checkpoint is due after every entry. */
class AppendSharedTest {
  private static final PartitionId A = new PartitionId(1, 0);
  private static final PartitionId B = new PartitionId(2, 0);
  private static final ByteBuffer RECORDS = batch(List.of(0, 1, 2)).build();

  @TempDir Path directory;

  private final List<DataEntry> raftLog = new ArrayList<>();
  private StateHarness replica;

  @BeforeEach
  void start() throws IOException {
    replica = new StateHarness(directory, 1);
    apply(new Command.PutPartition(A, "a", TestCommands.SMALL));
    apply(new Command.PutPartition(B, "b", TestCommands.SMALL));
    replica.finishCheckpoints();
  }

  @AfterEach
  void stop() throws IOException {
    replica.state.close();
  }

  @Test
  void eachPartitionGetsItsRecordsOnceInItsOrder() throws IOException {
    Command append = inline(target(A, 0, 0, 1, 2), target(B, 0, 2, 0), target(B, 2, 1));

    assertThat(apply(append))
        .isEqualTo(each(new Appended(0, false), new Appended(0, false), new Appended(2, false)));
    assertThat(apply(append))
        .isEqualTo(each(new Appended(0, true), new Appended(0, true), new Appended(2, true)));
    assertThat(StateHarness.values(replica.log(A))).containsExactly("m0", "m1", "m2");
    assertThat(StateHarness.values(replica.log(B))).containsExactly("m2", "m0", "m1");
  }

  @Test
  void anOrdinaryAppendOfTheSameBatchIsADuplicate() throws IOException {
    apply(inline(target(A, 0, 1, 2)));

    ByteBuffer again = batch(List.of(1, 2)).producer(7, (short) 3, 0).build();
    assertThat(apply(new Command.Append(A, again))).isEqualTo(new Appended(0, true));
  }

  @Test
  void aRejectedTargetDoesNotAffectTheOthers() throws IOException {
    Outcome outcome =
        apply(
            inline(
                target(new PartitionId(9, 0), 0, 0),
                target(A, 5, 0),
                target(A, 0, 3),
                target(A, 0),
                target(A, -1, 0),
                target(B, 0, 1)));

    assertThat(((Outcome.Each) outcome).outcomes())
        .extracting(each -> each.getClass().getSimpleName())
        .containsExactly(
            "UnknownPartition", "UnknownProducer", "Invalid", "Invalid", "Invalid", "Appended");
    assertThat(replica.log(A).endOffset()).isZero();
    assertThat(StateHarness.values(replica.log(B))).containsExactly("m1");
  }

  /** Replicas of different releases must store identical bytes, so these may never change. */
  @Test
  void theBytesOfABatchAreFixed() throws IOException {
    List<String> built = new ArrayList<>();
    SharedRecords.append(
        batch(List.of(0, 1, 2)).build(),
        List.of(target(A, 4, 0, 1, 2), target(B, 4, 2, 0)),
        append -> {
          assertThat(RecordBatch.at(append.batch(), 0).crcMatches()).isTrue();
          byte[] bytes = new byte[append.batch().remaining()];
          append.batch().get(0, bytes);
          built.add(HexFormat.of().formatHex(bytes));
          return new Outcome.Done();
        });

    assertThat(built)
        .containsExactly(
            "00000000000000000000005bffffffff025293556f000000000002000000000000006400000000000000660000000000000007000300000004000000031a00000001046d30020268046d301a00020201046d31020268046d311a00040401046d32020268046d32",
            "00000000000000000000004dffffffff02f7418020000000000001000000000000006600000000000000660000000000000007000300000004000000021a00000001046d32020268046d321a00030201046d30020268046d30");
  }

  @Test
  void aReplicaThatRestartsBetweenTheUsesOfPartsStillAppends() throws IOException {
    int size = RECORDS.remaining();
    for (Command command :
        List.of(
            new BatchPart(1, 0, RECORDS.slice(0, 30)),
            new BatchPart(1, 30, RECORDS.slice(30, size - 30)),
            new AppendShared(new InParts(1, size, false), List.of(target(A, 0, 0, 1, 2))),
            new AppendShared(new InParts(1, size, true), List.of(target(B, 0, 1))))) {
      apply(command);
      replica.finishCheckpoints();
      replica.crash();
      for (int index = replica.resumesAt(); index < raftLog.size(); index++) {
        replica.apply(index, raftLog.get(index));
      }
    }

    assertThat(StateHarness.values(replica.log(A))).containsExactly("m0", "m1", "m2");
    assertThat(StateHarness.values(replica.log(B))).containsExactly("m1");
    assertThat(apply(new AppendShared(new InParts(1, size, true), List.of(target(B, 1, 2)))))
        .isEqualTo(Command.AppendParts.INCOMPLETE);
  }

  private Outcome apply(Command command) throws IOException {
    raftLog.add(new DataEntry(1_000, List.of(command)));
    return replica.apply(raftLog.size() - 1, raftLog.getLast()).outcomes().getFirst();
  }

  private static Outcome each(Outcome.Applied... outcomes) {
    return new Outcome.Each(List.of(outcomes));
  }

  private static AppendShared inline(Target... targets) {
    return new AppendShared(new AppendShared.Inline(RECORDS), List.of(targets));
  }

  private static Target target(PartitionId partition, int sequence, Integer... indexes) {
    return new Target(partition, 7, (short) 3, sequence, 100, List.of(indexes));
  }

  private static RecordBatchBuilder batch(List<Integer> numbers) {
    var builder = new RecordBatchBuilder(Compression.NONE, 1_000);
    for (int number : numbers) {
      byte[] value = ("m" + number).getBytes(UTF_8);
      assertThat(builder.append(100 + number, null, value, List.of(new Header("h", value))))
          .isTrue();
    }
    return builder;
  }
}
