package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.PartitionId;
import dev.funes.io.Pace;
import dev.funes.log.AppendPlace;
import dev.funes.log.LogScrub;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.SegmentFinding;
import dev.funes.log.SegmentInfo;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ScrubLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.command.TestSwaps;
import dev.funes.replication.scrub.Scrubber;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Direct batches and a swap that replaces some of them, on replicas that crash or lag. */
class SwapReplayTest {
  private static final PartitionId ID = new PartitionId(1, 0);
  private static final int TERM = 3;
  private static final int BATCH_BYTES = TestCommands.batch("a").remaining();

  @TempDir Path directory;

  private record Logged(DataEntry entry, List<ByteBuffer> data) {}

  private final List<Logged> raftLog = new ArrayList<>();
  private StateHarness leader;
  private StateHarness follower;

  @BeforeEach
  void open() throws IOException {
    leader = new StateHarness(directory.resolve("leader"), 1);
    follower = new StateHarness(directory.resolve("follower"), 1);
    commit(new Command.PutPartition(ID, "orders", TestCommands.SMALL), List.of());
    commitDirect("a", 0, 0);
    commitDirect("b", 1, 1);
    commitDirect("c", 2, 1);
  }

  @AfterEach
  void close() {
    leader.abandon();
    follower.abandon();
  }

  @Test
  void replayAfterACrashAtEachEntryRepeatsTheDirectBatchesAndTheSwap() throws IOException {
    commitDirect("d", 3, 3);
    commitSwap(3);
    commitDirect("e", 4, 3);

    for (int index = 0; index < raftLog.size(); index++) {
      receive(follower, index, raftLog.get(index).data);
      if (index == 1) {
        follower.finishCheckpoints(); // No later one becomes durable.
      }
      Map<String, String> before = follower.fingerprint();
      follower.crash();
      for (int replayed = follower.resumesAt(); replayed <= index; replayed++) {
        follower.apply(replayed, raftLog.get(replayed).entry);
      }
      assertThat(follower.fingerprint()).as("after entry %d", index).isEqualTo(before);
    }

    assertThat(StateHarness.values(follower.log(ID))).containsExactly("d", "e");
    assertThat(follower.fingerprint()).isEqualTo(leader.fingerprint());
    follower.closeAndReopen();
    assertThat(follower.fingerprint()).isEqualTo(leader.fingerprint());
  }

  @Test
  void theSwapHealsAFollowerThatGotPlaceholdersForCompactedBatches() throws Exception {
    commitDirect("d", 3, 3);
    commitSwap(3);

    catchUp(0, 4);
    assertThat(follower.log(ID).fetch(0, 1)).isInstanceOf(Fetch.Corrupt.class);
    catchUp(4, raftLog.size());

    assertThat(follower.fingerprint()).isEqualTo(leader.fingerprint());
    for (SegmentInfo segment : follower.log(ID).segments()) {
      assertThat(new LogScrub(follower.log(ID)).check(segment.baseOffset(), false, Pace.UNLIMITED))
          .isInstanceOf(SegmentFinding.Intact.class);
    }
  }

  @Test
  void aPlaceholderThatASwapMovesToAnotherSegmentIsStillReportedAsMissing() throws IOException {
    commitSwap(2);

    catchUp(0, raftLog.size());

    assertThat(follower.log(ID).segments()).map(SegmentInfo::baseOffset).containsExactly(0L, 2L);
    assertThat(follower.log(ID).fetch(2, 1)).isInstanceOf(Fetch.Corrupt.class);
    MissingBatches missing = follower.state.data().missing();
    assertThat(missing.takeSettled(_ -> true)).isEmpty();
    assertThat(missing.takeSettled(_ -> true)).containsValue(2L);
  }

  @Test
  void placeholdersAreNotReportedWhileTheFollowerCatchesUp() throws IOException {
    commitDirect("d", 3, 3);
    commitSwap(3);
    follower.state.data().leaderCommitted(raftLog.size() - 1);
    catchUp(0, 4);

    try (Scrubber scrubber = scrubber()) {
      scrubber.suspect(ID, follower.log(ID), 0);
      assertScrubFindsNothing(scrubber);
      catchUp(4, raftLog.size());
      assertScrubFindsNothing(scrubber);
      assertThat(scrubber.status().scrubbedBytes()).isPositive();
    }
  }

  @Test
  void aRestartedFollowerStillAwaitsTheSwap() throws IOException {
    commitDirect("d", 3, 3);
    commitSwap(3);
    follower.state.data().leaderCommitted(raftLog.size() - 1);
    catchUp(0, 5);

    follower.closeAndReopen();

    assertThat(follower.state.awaitsCatchUp(ID)).isTrue();
    catchUp(5, raftLog.size());
    assertThat(follower.state.awaitsCatchUp(ID)).isFalse();
  }

  @Test
  void aPlaceholderThatOutlastsTheCatchUpIsReportedAndRepaired() throws IOException {
    commitSwap(2);
    follower.state.data().leaderCommitted(raftLog.size() - 1);
    catchUp(0, 4);

    try (Scrubber scrubber = scrubber()) {
      assertScrubFindsNothing(scrubber);
      catchUp(4, raftLog.size());

      await().atMost(Duration.ofSeconds(60)).until(() -> scrubber.status().repairedBatches() == 1);
      assertThat(scrubber.status().corruptBatches()).isEqualTo(1);
      assertThat(StateHarness.values(follower.log(ID))).containsExactly("c");
    }
  }

  private Scrubber scrubber() {
    Scrubber scrubber =
        new Scrubber(
            "follower",
            () -> List.of(follower.state),
            ScrubLimits.DEFAULTS,
            directory.resolve("repair"),
            (message, _) -> follower.fatal.add(message));
    scrubber.begin(
        id -> (offset, _) -> ((Fetch.Batches) leader.log(id).stored(offset, 1 << 20)).bytes());
    return scrubber;
  }

  private static void assertScrubFindsNothing(Scrubber scrubber) {
    long passes = scrubber.status().passes();
    scrubber.startNow();
    await().atMost(Duration.ofSeconds(60)).until(() -> scrubber.status().passes() > passes);
    assertThat(scrubber.status().corruptBatches()).isZero();
  }

  /** Sends entries with the batches that the leader can still read back. */
  private void catchUp(int from, int to) throws IOException {
    for (int index = from; index < to; index++) {
      Logged logged = raftLog.get(index);
      ByteBuffer found = leader.state.data().read(TERM, logged.entry.encode()).bytes();
      receive(follower, index, logged.data.isEmpty() ? List.of() : List.of(found));
    }
  }

  private void commitSwap(long toOffset) throws IOException {
    for (Command command : TestSwaps.emptying(ID, 0, toOffset, 0, 0)) {
      commit(command, List.of());
    }
  }

  private void commitDirect(String value, long offset, long segment) throws IOException {
    ByteBuffer batch = TestCommands.stamped(value, offset, TERM);
    AppendPlace place = new AppendPlace(segment, (int) (offset - segment) * BATCH_BYTES);
    ByteBuffer header = batch.slice(0, RecordBatch.HEADER_BYTES);
    commit(new Command.DirectAppend(ID, "orders", place, header), List.of(batch));
  }

  private void commit(Command command, List<ByteBuffer> data) throws IOException {
    raftLog.add(new Logged(new DataEntry(1_000_000, List.of(command)), data));
    receive(leader, raftLog.size() - 1, data);
    leader.finishCheckpoints();
  }

  private void receive(StateHarness replica, int index, List<ByteBuffer> data) throws IOException {
    DataEntry entry = raftLog.get(index).entry;
    if (!data.isEmpty()) {
      replica.state.data().write(TERM, index, entry.encode(), data);
      replica.state.data().force();
    }
    replica.apply(index, entry);
  }
}
