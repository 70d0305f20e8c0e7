package dev.funes.replication.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.AppendPlace;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentPosition;
import dev.funes.log.SegmentPrefix;
import dev.funes.raft.EntryData;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.record.RecordBatch;
import dev.funes.replication.Seed;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Conflict;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.replication.propose.DirectAppends;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a leader with direct appends, and a follower that writes the batches long before it
 * applies the preceding entries and may crash in between. Leader changes discard entries, and later
 * batches reuse their positions.
 */
class DirectAppendsTest {

  private static final int STEPS = 4_000;
  private static final int IN_FLIGHT_MAX = 4;
  private static final int PARTITIONS = 3;
  private static final long PRODUCER = 7;
  private static final LogSettings LARGER =
      new LogSettings(2 * LogSettings.SEGMENT_BYTES_MIN, 60_000, -1, -1);

  @TempDir Path directory;

  private final Random random = Seed.random("DirectAppendsTest");

  /** A Raft entry, its direct batches and the future of its response. */
  private record Logged(
      long term,
      DataEntry entry,
      ByteBuffer command,
      List<ByteBuffer> data,
      Runnable unknown,
      Response response) {}

  private interface Response {
    void committed(ByteBuffer reply);
  }

  private final List<Logged> raftLog = new ArrayList<>();
  private final Deque<DataEntry> submitting = new ArrayDeque<>();
  private final Map<PartitionId, List<String>> expected = new HashMap<>();
  private long term = 1;
  private long nowMillis = 1_000_000;
  private int directEntries;
  private int displaced;

  private StateHarness leader;
  private int leaderApplied;
  private StateHarness follower;
  private int followerWritten;
  private int followerApplied;
  private DirectAppends direct;

  @BeforeEach
  void open() throws IOException {
    leader = new StateHarness(directory.resolve("leader"), 300_000);
    follower = new StateHarness(directory.resolve("follower"), 300_000);
    direct =
        new DirectAppends(
            id -> leader.state.partitions().partition(id),
            close -> leader.state.slots().writesMarker(close),
            () -> term,
            id -> leader.state.moves().epochShift(id),
            this::enterLog,
            1);
  }

  private CompletableFuture<SubmissionOutcome> enterLog(ByteBuffer command, List<ByteBuffer> data) {
    CompletableFuture<SubmissionOutcome> response = new CompletableFuture<>();
    Logged logged =
        new Logged(
            term,
            submitting.remove(),
            command.asReadOnlyBuffer(),
            data.stream().map(ByteBuffer::asReadOnlyBuffer).toList(),
            () -> response.complete(new SubmissionOutcome.Unknown("the leader is gone")),
            reply -> response.complete(new SubmissionOutcome.Committed(reply)));
    write(leader, logged, raftLog.size());
    raftLog.add(logged);
    directEntries += data.isEmpty() ? 0 : 1;
    return response;
  }

  private static void write(StateHarness replica, Logged logged, int index) {
    try {
      if (!logged.data.isEmpty()) {
        replica.state.data().write(logged.term, index, logged.command.slice(), logged.data);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  @Tag("slow")
  void replicasKeepEveryAcknowledgedBatchUnderRandomFaults() throws IOException {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      submit(new Command.PutPartition(id(partition), "orders", TestCommands.SMALL));
      expected.put(id(partition), new ArrayList<>());
    }
    for (int step = 0; step < STEPS; step++) {
      nowMillis += random.nextInt(20);
      switch (random.nextInt(100)) {
        case 0 -> loseLeadership();
        case 1, 2 -> crashTheFollower();
        case 3, 4 -> (random.nextBoolean() ? leader : follower).finishCheckpoints();
        case 5 -> nowMillis += random.nextInt(100_000); // A segment may be too old.
        default -> resume();
      }
    }
    applyAllOnTheLeader();
    while (followerApplied < leaderApplied) {
      advanceFollower();
    }

    assertThat(follower.fingerprint()).isEqualTo(leader.fingerprint());
    for (PartitionId id : expected.keySet()) {
      PartitionLog log = leader.log(id);
      List<String> all = Objects.requireNonNull(expected.get(id));
      assertThat(log.endOffset()).isEqualTo(all.size());
      assertThat(StateHarness.values(log))
          .isEqualTo(all.subList((int) log.logStartOffset(), all.size()));
    }
    assertThat(directEntries).as("entries with direct batches").isGreaterThan(STEPS / 10);
    assertThat(displaced).as("batches behind one that was refused").isPositive();
    assertThat(leader.fatal).isEmpty();
    assertThat(follower.fatal).isEmpty();
    leader.state.close();
    follower.state.close();
  }

  @Test
  void aBatchIsCopiedWhereTheSegmentsOfAReplicaBeginElsewhere() throws IOException {
    DirectAppend second = putOneAndNameTheSecond();
    ByteBuffer command = new DataEntry(nowMillis, List.of(second)).encode();
    follower
        .state
        .data()
        .write(3, 2, command.duplicate(), List.of(TestCommands.stamped("second", 1, 3)));

    assertThat(EntryReply.decode(follower.state.apply(3, 2, command)).outcomes())
        .containsExactly(new Appended(1, false));

    assertThat(StateHarness.values(follower.log(id(0)))).containsExactly("first", "second");
  }

  @Test
  void aMissingBatchReadsAsCorruptAndNeverAsAnotherBatch() throws IOException {
    DirectAppend second = putOneAndNameTheSecond();
    ByteBuffer command = new DataEntry(nowMillis, List.of(second)).encode();

    assertThat(EntryReply.decode(follower.state.apply(3, 2, command)).outcomes())
        .containsExactly(new Appended(1, false));

    PartitionLog log = follower.log(id(0));
    assertThat(log.fetch(1, 1 << 20)).isInstanceOf(PartitionLog.Fetch.Corrupt.class);
  }

  @Test
  void aFollowerReadsNewBatchesFromDiskAndVerifiesThem() throws IOException {
    putOnTheLeader();
    submit(new Command.Append(id(0), TestCommands.batch("whole")));
    applyAllOnTheLeader();
    while (followerApplied < 2) {
      advanceFollower();
    }
    Path partitions = directory.resolve("follower").resolve(PartitionFiles.DIRECTORY);
    Path file = SegmentPrefix.file(new PartitionFiles(partitions).directory(id(0), "orders"), 0);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 2] ^= 1;
    Files.write(file, bytes);

    assertThat(follower.log(id(0)).fetch(0, 1 << 20))
        .isInstanceOf(PartitionLog.Fetch.Corrupt.class);
  }

  @Test
  void aPlaceholderIsNotServedAndIsLeftForRepair() throws IOException {
    putOnTheLeader();
    submit(new Command.Append(id(0), TestCommands.batch("whole")));
    submit(new Command.Append(id(0), TestCommands.batch("lost")));
    applyAllOnTheLeader();
    while (followerApplied < 2) {
      advanceFollower();
    }
    Path partitions = directory.resolve("leader").resolve(PartitionFiles.DIRECTORY);
    Files.delete(SegmentPrefix.file(new PartitionFiles(partitions).directory(id(0), "orders"), 0));
    ByteBuffer command = raftLog.get(2).command;

    EntryData.Found sent = leader.state.data().read(term, command.slice());
    follower.state.data().write(term, 2, command.slice(), List.of(sent.bytes()));
    follower.state.apply(term, 2, command.slice());

    assertThat(sent.intact()).isFalse();
    assertThat(follower.log(id(0)).fetch(1, 1 << 20))
        .isInstanceOf(PartitionLog.Fetch.Corrupt.class);
    MissingBatches missing = follower.state.data().missing();
    assertThat(missing.takeSettled(_ -> true)).as("more may follow").isEmpty();
    assertThat(missing.takeSettled(_ -> true)).containsOnlyKeys(new SegmentId(id(0), 0));
    assertThat(missing.takeSettled(_ -> true)).isEmpty();
  }

  @Test
  void aDuplicateDisplacesOnlyTheBatchesInFlightBehindIt() throws IOException {
    putOnTheLeader();
    submit(new Command.Append(id(0), TestCommands.batch(PRODUCER, 0, 0, "once")));
    applyOnTheLeader();
    submit(new Command.Append(id(0), TestCommands.batch(PRODUCER, 0, 0, "once")));

    for (String value : List.of("displaced", "a", "b", "c")) { // One is always in flight.
      submit(new Command.Append(id(0), TestCommands.batch(value)));
      applyOnTheLeader();
    }
    applyOnTheLeader();

    assertThat(StateHarness.values(leader.log(id(0)))).containsExactly("once", "a", "b", "c");
  }

  @Test
  void theBatchesOfOneEntryTakeAsManySegmentsAsTheyNeed() throws IOException {
    putOnTheLeader();
    String value = "x".repeat(2 * LogSettings.SEGMENT_BYTES_MIN / 5);
    Command[] five = new Command[5];
    Arrays.setAll(five, _ -> new Command.Append(id(0), TestCommands.batch(value)));
    submit(five);
    submit(new Command.Append(id(0), TestCommands.batch(value)));
    applyAllOnTheLeader();
    while (followerApplied < leaderApplied) {
      advanceFollower();
    }

    assertThat(directEntries).isEqualTo(2);
    for (StateHarness replica : List.of(leader, follower)) {
      PartitionLog log = replica.log(id(0));
      assertThat(log.checkpoint().segments())
          .map(SegmentPosition::baseOffset)
          .containsExactly(0L, 2L, 4L);
      assertThat(StateHarness.values(log)).hasSize(6).allMatch(value::equals);
    }
  }

  @Test
  void aTrimBelowTheEndDoesNotInterruptDirectAppends() throws IOException {
    putOnTheLeader();
    submit(new Command.Append(id(0), TestCommands.batch("a", "b")));
    applyOnTheLeader();

    submit(new Command.TrimBefore(id(0), 1));
    submit(new Command.Append(id(0), TestCommands.batch("c")));
    applyAllOnTheLeader();

    assertThat(directEntries).isEqualTo(2);
    assertThat(StateHarness.values(leader.log(id(0)))).containsExactly("b", "c");
  }

  private void putOnTheLeader() throws IOException {
    expected.put(id(0), new ArrayList<>());
    submit(new Command.PutPartition(id(0), "orders", TestCommands.SMALL));
    applyOnTheLeader();
  }

  /** Its place is in a segment that the follower does not have. */
  private DirectAppend putOneAndNameTheSecond() throws IOException {
    Command put = new Command.PutPartition(id(0), "orders", TestCommands.SMALL);
    Command first = new Command.Append(id(0), TestCommands.batch("first"));
    follower.apply(0, new DataEntry(nowMillis, List.of(put)));
    follower.apply(1, new DataEntry(nowMillis, List.of(first)));
    ByteBuffer header = TestCommands.stamped("second", 1, 3).slice(0, RecordBatch.HEADER_BYTES);
    return new DirectAppend(id(0), "orders", new AppendPlace(7, 100), header);
  }

  private void resume() throws IOException {
    int next = random.nextInt(3);
    if (next == 0 && raftLog.size() - leaderApplied < IN_FLIGHT_MAX) {
      Command[] commands = new Command[1 + random.nextInt(4)];
      for (int i = 0; i < commands.length; i++) {
        commands[i] = command();
      }
      submit(random.nextInt(50) == 0 ? aboutASegmentful() : commands);
    } else if (next == 1 && leaderApplied < raftLog.size()) {
      applyOnTheLeader();
    } else {
      advanceFollower();
    }
  }

  private void submit(Command... commands) {
    DataEntry entry = new DataEntry(nowMillis, List.of(commands));
    submitting.add(entry);
    var _ = direct.submit(entry);
  }

  private Command[] aboutASegmentful() {
    PartitionId id = id(random.nextInt(PARTITIONS));
    Command[] commands = new Command[4];
    Arrays.setAll(
        commands,
        _ -> new Command.Append(id, TestCommands.batch(TestCommands.values(random, 1, 700_000))));
    return commands;
  }

  private Command command() {
    PartitionId id = id(random.nextInt(PARTITIONS));
    long end = expected.getOrDefault(id, List.of()).size();
    String[] values = TestCommands.values(random, 1 + random.nextInt(3), 40_000);
    return switch (random.nextInt(40)) {
      case 0 -> new Command.TrimBefore(id, end - random.nextInt(5));
      case 1 ->
          new Command.PutPartition(
              id, "orders", random.nextBoolean() ? LARGER : TestCommands.SMALL);
      case 2 -> new Command.Append(id, TestCommands.batch(values), end);
      // Most of these are out of order or duplicates.
      case 3, 4 ->
          new Command.Append(id, TestCommands.batch(PRODUCER, 0, random.nextInt(3), values[0]));
      default -> new Command.Append(id, TestCommands.batch(values));
    };
  }

  private static PartitionId id(int partition) {
    return new PartitionId(1, partition);
  }

  private void applyAllOnTheLeader() throws IOException {
    while (leaderApplied < raftLog.size()) {
      applyOnTheLeader();
    }
  }

  private void applyOnTheLeader() throws IOException {
    int index = leaderApplied++;
    Logged logged = raftLog.get(index);
    ByteBuffer reply = leader.state.apply(logged.term, index, logged.command.slice());
    List<Applied> outcomes = EntryReply.decode(reply.duplicate()).outcomes();
    for (int i = 0; i < outcomes.size(); i++) {
      if (logged.entry.commands().get(i) instanceof Command.Append append) {
        note(append, outcomes.get(i));
      }
    }
    logged.response.committed(reply);
  }

  private void note(Command.Append append, Applied outcome) {
    if (outcome instanceof Appended(long baseOffset, boolean duplicate) && !duplicate) {
      List<String> all = Objects.requireNonNull(expected.get(append.partition()));
      assertThat(baseOffset).isEqualTo(all.size());
      RecordBatch.at(append.batch(), 0)
          .records(1 << 22)
          .forEach(record -> all.add(new String(Objects.requireNonNull(record.value()), UTF_8)));
    } else if (outcome instanceof Conflict && append.expectedOffset() < 0) {
      displaced++;
    }
  }

  /** It writes what the leader has in its log, and applies what the leader has applied. */
  private void advanceFollower() throws IOException {
    if (followerWritten < raftLog.size()
        && (followerApplied == followerWritten || random.nextBoolean())) {
      write(follower, raftLog.get(followerWritten), followerWritten);
      followerWritten++;
    } else if (followerApplied < Math.min(followerWritten, leaderApplied)) {
      Logged logged = raftLog.get(followerApplied);
      follower.state.apply(logged.term, followerApplied, logged.command.slice());
      followerApplied++;
    }
  }

  private void crashTheFollower() throws IOException {
    follower.crash();
    follower.state.foundUpTo(followerWritten - 1);
    followerApplied = follower.resumesAt();
  }

  /** The next leader may or may not commit the unapplied entries. None gets a response. */
  private void loseLeadership() throws IOException {
    int kept = leaderApplied + random.nextInt(raftLog.size() - leaderApplied + 1);
    List<Logged> lost = raftLog.subList(leaderApplied, raftLog.size());
    List.copyOf(lost).forEach(each -> each.unknown.run());
    raftLog.subList(kept, raftLog.size()).clear();
    followerWritten = Math.min(followerWritten, kept);
    applyAllOnTheLeader();
    term++;
  }
}
