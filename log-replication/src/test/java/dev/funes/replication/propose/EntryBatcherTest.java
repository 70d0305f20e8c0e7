package dev.funes.replication.propose;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.raft.StageTimes;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Busy;
import dev.funes.replication.command.Outcome.NotLeader;
import dev.funes.replication.command.Outcome.UnknownOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryBatcherTest {

  private static final PartitionId PARTITION = new PartitionId(1, 0);
  private static final PartitionId OTHER = new PartitionId(1, 1);
  private static final int KIB = 1 << 10;

  private final RecordingProposals raft = new RecordingProposals();
  private final List<EntryBatcher> batchers = new ArrayList<>();
  private volatile long nanos;
  private volatile long clockMillis = 1234;
  private LongSupplier time = System::nanoTime;

  @AfterEach
  void close() {
    batchers.forEach(EntryBatcher::close);
  }

  @Test
  void commandsThatCallbacksProposeShareTheNextEntry() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    var _ =
        batcher
            .propose(append(0, 10))
            .thenRun(() -> propose(batcher, append(2, 10)))
            .thenRun(() -> propose(batcher, append(3, 10)));
    propose(batcher, append(1, 10));

    raft.commit(0);

    raft.awaitSent(2);
    assertThat(raft.numbers(1)).containsExactly(1, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"idle", "queued", "paused"})
  void aReservationEndsEvenIfItsParticipantIsNeverReady(String state) {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    RecordingParticipant participant = new RecordingParticipant();
    var reserved = batcher.propose(append(0, 10)).thenApply(_ -> batcher.reserve(participant));
    if (!state.equals("idle")) {
      propose(batcher, append(1, 10));
    }
    if (state.equals("paused")) {
      batcher.pause();
    }

    raft.commit(0);

    assertThat(reserved).isCompletedWithValue(true);
    await().until(() -> participant.ended.get() == 1);
    assertThat(raft.sent).hasSize(state.equals("queued") ? 2 : 1);
  }

  @Test
  void aClosedBatcherTakesNoReservation() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    var reserved =
        batcher.propose(append(0, 10)).thenApply(_ -> batcher.reserve(new RecordingParticipant()));
    batcher.close();

    raft.commit(0);

    assertThat(reserved).isCompletedWithValue(false);
  }

  @Test
  void anIdleBatcherSendsAtOnce() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);

    CompletableFuture<Outcome> outcome = batcher.propose(append(0, 10));

    raft.awaitSent(1);
    assertThat(outcome).isNotDone();
    raft.commit(0);
    assertThat(outcome.join()).isEqualTo(new Appended(0, false));
  }

  @Test
  void commandsQueueUntilTheLastPauseEnds() throws InterruptedException {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    propose(batcher, append(0, 10));
    batcher.pause();
    batcher.pause();
    assertThat(batcher.awaitIdle(1)).isFalse();
    raft.commit(0);
    batcher.resume();

    propose(batcher, append(1, 10));
    assertThat(batcher.awaitIdle(60_000)).isTrue();
    assertThat(raft.sent).hasSize(1);
    batcher.resume();
    raft.awaitSent(2);
  }

  @Test
  void anIdleBatcherSendsAnAppendInline() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);

    propose(batcher, append(0, 10));

    assertThat(raft.threads).containsExactly(Thread.currentThread());
    propose(batcher, append(1, 10));
    raft.commit(0);
    raft.awaitSent(2);
    assertThat(raft.threads).doesNotHaveDuplicates();
  }

  @Test
  void appendsThatFollowOneAnotherAtOnceShareAnEntry() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    raft.completesAtOnce = true;

    for (int pair = 0; pair < 200; pair++) {
      var _ = batcher.propose(append(2 * pair, 10), true);
      batcher.propose(append(2 * pair + 1, 10), false).join();
    }

    // Not each time: the second may be late on a busy machine.
    assertThat(raft.sent).hasSizeLessThan(300);
  }

  @Test
  void anEntryWaitsForTheBatchThatReplacesAnAcknowledgedOne() {
    EntryBatcher batcher = waitingForARefill();

    propose(batcher, append(4, 100 * KIB));

    raft.awaitSent(2);
    assertThat(raft.numbers(1)).containsExactly(1, 2, 3, 4);
  }

  @Test
  void theWaitForARefillEndsByItself() {
    var _ = waitingForARefill();

    nanos = TimeUnit.MILLISECONDS.toNanos(40);

    raft.awaitSent(2);
    assertThat(raft.numbers(1)).containsExactly(1, 2, 3);
  }

  /** One large append is acknowledged and three are queued. The clock is frozen. */
  private EntryBatcher waitingForARefill() {
    time = () -> nanos;
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    for (int number = 0; number < 4; number++) {
      propose(batcher, append(number, 100 * KIB));
    }
    nanos = TimeUnit.MILLISECONDS.toNanos(20); // The producer waits during the whole commit.
    raft.commit(0);
    await().during(Duration.ofMillis(30)).until(() -> raft.sent.size() == 1);
    return batcher;
  }

  @Test
  void anAppendDoesNotWaitForOneThatDoesNotFollow() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);

    var _ = batcher.propose(append(0, 10), true);

    raft.awaitSent(1);
  }

  @Test
  void commandsOfManyThreadsAreSentOnceAndInTheOrderOfEach() throws Exception {
    EntryBatcher batcher = batcher(8 * KIB, 3, 1 << 26, 60_000);
    raft.completesAtOnce = true;
    List<Thread> threads =
        IntStream.range(0, 4)
            .mapToObj(thread ->
                Thread.ofPlatform()
                    .start(() -> {
                      for (int i = 0; i < 2_000; i++) {
                        propose(batcher, append(thread * 10_000 + i, 10 + i % 900));
                      }
                    }))
            .toList();
    for (Thread thread : threads) {
      thread.join();
    }
    await().until(() -> batcher.pendingBytes() == 0);

    List<Integer> numbers =
        IntStream.range(0, raft.sent.size()).mapToObj(raft::numbers).flatMap(List::stream).toList();
    assertThat(numbers).hasSize(8_000);
    for (int thread = 0; thread < 4; thread++) {
      int first = thread * 10_000;
      assertThat(numbers.stream().filter(number -> number / 10_000 * 10_000 == first))
          .containsExactlyElementsOf(IntStream.range(first, first + 2_000).boxed().toList());
    }
  }

  @Test
  void batchesInOrderWhileAnEntryIsInFlight() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    propose(batcher, append(0, 10));
    raft.awaitSent(1);

    List<CompletableFuture<Outcome>> outcomes =
        IntStream.range(1, 100).mapToObj(i -> batcher.propose(append(i, 10))).toList();
    assertThat(raft.sent).hasSize(1);
    raft.commit(0);
    raft.awaitSent(2);

    assertThat(raft.numbers(1)).containsExactlyElementsOf(IntStream.range(1, 100).boxed().toList());
    raft.commit(1);
    for (int i = 1; i < 100; i++) {
      assertThat(outcomes.get(i - 1).join()).isEqualTo(new Appended(i, false));
    }
  }

  @Test
  void fullEntriesGoWithoutWaitingUpToTheNumberInFlight() {
    EntryBatcher batcher = batcher(8 * KIB, 3, 1 << 26, 60_000);
    for (int i = 0; i < 40; i++) {
      propose(batcher, append(i, KIB));
    }

    raft.awaitSent(3);

    assertThat(raft.sent).hasSize(3);
    assertThat(IntStream.range(0, 3).mapToObj(raft::numbers).flatMap(List::stream).toList())
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(raft.sent).allSatisfy(sent -> assertThat(sent.bytes).isLessThanOrEqualTo(8 * KIB));
  }

  @Test
  void largeAppendsContinueAfterTheProbesOfANewPeriod() {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, 60_000);
    propose(batcher, append(0, SendWindow.BYTES_MIN));
    raft.awaitSent(1);
    propose(batcher, append(1, SendWindow.BYTES_MIN));
    clockMillis = SendWindow.PERIOD_MILLIS + 1234;

    for (int sent = 1; sent <= SendWindow.PROBES_MIN; sent++) {
      raft.commit(sent - 1);
      raft.awaitSent(sent + 1);
      assertThat(raft.numbers(sent)).isEmpty();
    }
    raft.commit(SendWindow.PROBES_MIN);
    raft.awaitSent(SendWindow.PROBES_MIN + 2);

    assertThat(raft.numbers(SendWindow.PROBES_MIN + 1)).containsExactly(1);
  }

  @Test
  void largeAppendsGetTheirTurnHoweverManySmallOnesThereAre() {
    EntryBatcher batcher = batcher(64 * KIB, 8, 1 << 26, 60_000);
    for (int large = 0; large < 3; large++) {
      propose(batcher, append(large, 70 * KIB));
    }
    for (int small = 10; small < 2_000; small++) {
      propose(batcher, append(OTHER, small, KIB));
    }

    for (int completed = 0; completed < 10; completed++) {
      raft.awaitSent(completed + 2);
      raft.commit(completed);
    }

    assertThat(IntStream.range(0, raft.sent.size()).mapToObj(raft::numbers).flatMap(List::stream))
        .contains(0, 1, 2);
  }

  @Test
  void aSingleLargeBatchGoesAlone() {
    EntryBatcher batcher = batcher(8 * KIB, 1, 1 << 26, 60_000);
    propose(batcher, append(0, 10));
    raft.awaitSent(1);
    propose(batcher, append(1, 10));
    propose(batcher, append(2, 20 * KIB));
    propose(batcher, append(3, 10));

    for (int i = 0; i < 3; i++) {
      raft.commit(i);
      raft.awaitSent(i + 2);
    }

    assertThat(raft.numbers(1)).containsExactly(1);
    assertThat(raft.numbers(2)).containsExactly(2);
    assertThat(raft.numbers(3)).containsExactly(3);
  }

  @Test
  void isBusyAtThePendingLimitUntilEntriesComplete() {
    EntryBatcher batcher = batcher(1 << 20, 1, 10 * KIB, 60_000);
    CompletableFuture<Outcome> first = batcher.propose(append(0, 6 * KIB));
    raft.awaitSent(1);

    CompletableFuture<Outcome> second = batcher.propose(append(1, 6 * KIB));
    assertThat(second.join()).isEqualTo(new Busy(EntryBatcher.BUSY_RETRY_MILLIS));
    raft.commit(0);
    first.join();

    assertThat(batcher.pendingBytes()).isZero();
    assertThat(batcher.propose(append(2, 6 * KIB))).isNotDone();
  }

  @Test
  void aCommandThatFitsNoEntryIsInvalid() {
    EntryBatcher batcher = batcher(1 << 20, 1, 1 << 26, 60_000);

    assertThat(batcher.propose(chunk(EntryBatcher.COMMAND_BYTES_MAX)))
        .isCompletedWithValueMatching(Outcome.Invalid.class::isInstance);
    assertThat(batcher.propose(chunk(EntryBatcher.COMMAND_BYTES_MAX - 100))).isNotDone();
  }

  @Test
  void aCommandThatTimesOutHasAnUnknownOutcome() {
    EntryBatcher batcher = batcher(1 << 20, 1, 1 << 26, 20);

    CompletableFuture<Outcome> sent = batcher.propose(append(0, 10));
    raft.awaitSent(1);
    CompletableFuture<Outcome> queued = batcher.propose(append(1, 10));

    assertThat(sent.orTimeout(30, SECONDS).join()).isInstanceOf(UnknownOutcome.class);
    assertThat(queued.orTimeout(30, SECONDS).join()).isInstanceOf(UnknownOutcome.class);
    raft.commit(0);
    await().until(() -> batcher.pendingBytes() == 0);
    assertThat(raft.sent).as("what timed out in the queue is never sent").hasSize(1);
  }

  @Test
  void theResultOfAnEntryReachesAllItsCommands() {
    NodeId leader = new NodeId(2);
    assertThat(completed(new SubmissionOutcome.NotLeader(leader, true)))
        .isEqualTo(new NotLeader(leader, true));
    assertThat(completed(new SubmissionOutcome.NotLeader(null, false)))
        .isEqualTo(new NotLeader(null, false));
    assertThat(completed(new SubmissionOutcome.Rejected("full")))
        .isEqualTo(new Busy(EntryBatcher.BUSY_RETRY_MILLIS));
    assertThat(completed(new SubmissionOutcome.Unknown("closing")))
        .isEqualTo(new UnknownOutcome("closing"));
    assertThat(completed(new SubmissionOutcome.Committed(ByteBuffer.wrap(new byte[] {9}))))
        .isInstanceOf(UnknownOutcome.class);
    assertThat(completed(new SubmissionOutcome.Committed(new EntryReply(List.of()).encode())))
        .isInstanceOf(UnknownOutcome.class);
  }

  @Test
  void aRaftGroupThatThrowsLeavesTheBatcherAlive() {
    EntryBatcher batcher = batcher(1 << 20, 1, 1 << 26, 60_000);
    raft.failNext = new IllegalStateException("broken");

    assertThat(batcher.propose(append(0, 10)).orTimeout(30, SECONDS).join())
        .isEqualTo(new UnknownOutcome("java.lang.IllegalStateException: broken"));
    CompletableFuture<Outcome> next = batcher.propose(append(1, 10));
    raft.awaitSent(1);
    raft.commit(0);
    assertThat(next.join()).isEqualTo(new Appended(1, false));
  }

  @Test
  void unsentCommandsAreReportedAsNotWritten() {
    EntryBatcher batcher = batcher(1 << 20, 1, 1 << 26, 60_000);
    CompletableFuture<Outcome> sent = batcher.propose(append(0, 10));
    raft.awaitSent(1);
    CompletableFuture<Outcome> queued = batcher.propose(append(1, 10));

    batcher.rejectQueued(new NotLeader(null, false));

    assertThat(queued.join()).isEqualTo(new NotLeader(null, false));
    assertThat(sent).isNotDone();
    batcher.close();
    assertThat(batcher.propose(append(2, 10)).join()).isEqualTo(new NotLeader(null, false));
  }

  @Test
  void theLeadersTimeIsStampedWhenTheEntryIsMade() {
    EntryBatcher batcher = batcher(1 << 20, 1, 1 << 26, 60_000);
    propose(batcher, append(0, 10));
    raft.awaitSent(1);

    assertThat(raft.sent.getFirst().entry.timeMillis()).isEqualTo(1234);
  }

  @Test
  void theRetryOfALargeBatchSharesTheAttemptThatIsStillPending() {
    EntryBatcher batcher = pausedForLargeBatches(60_000);
    CompletableFuture<Outcome> first = batcher.propose(large(PARTITION, 7, 0));
    long bytes = batcher.pendingBytes();

    CompletableFuture<Outcome> retry = batcher.propose(large(PARTITION, 7, 0));

    assertThat(batcher.pendingBytes()).isEqualTo(bytes);
    batcher.resume();
    assertThat(first.orTimeout(30, SECONDS).join()).isEqualTo(new Appended(42, false));
    assertThat(retry.orTimeout(30, SECONDS).join()).isEqualTo(new Appended(42, true));
  }

  @Test
  void aLargeBatchThatHasTimedOutIsStillSentAndOnlyOnce() {
    EntryBatcher batcher = pausedForLargeBatches(1);
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(batcher.propose(large(PARTITION, 7, 0)).orTimeout(30, SECONDS).join())
          .isInstanceOf(UnknownOutcome.class);
    }

    batcher.resume();

    await().until(() -> batcher.pendingBytes() == 0);
    assertThat(raft.sent.stream().flatMap(each -> each.entry.commands().stream()))
        .filteredOn(Command.AppendParts.class::isInstance)
        .hasSize(1);
  }

  @Test
  void aRetryIsNotRejectedForWhatPrecededTheEarlierAttempt() {
    EntryBatcher batcher = pausedForLargeBatches(60_000);
    raft.ofParts = new Outcome.Invalid("rejected");
    CompletableFuture<Outcome> first = batcher.propose(large(PARTITION, 7, 1));
    CompletableFuture<Outcome> retry = batcher.propose(large(PARTITION, 7, 1));

    batcher.resume();

    assertThat(first.orTimeout(30, SECONDS).join()).isEqualTo(raft.ofParts);
    assertThat(retry.orTimeout(30, SECONDS).join()).isInstanceOf(Busy.class);
    raft.ofParts = new Appended(43, false);
    await().until(() -> batcher.propose(large(PARTITION, 7, 1)).join().equals(raft.ofParts));
  }

  @Test
  void largeBatchesThatAreNoRetriesAreAllSent() {
    EntryBatcher batcher = pausedForLargeBatches(60_000);
    List<CompletableFuture<Outcome>> outcomes =
        Stream.of(
                large(PARTITION, 7, 0),
                large(PARTITION, 7, 1),
                large(PARTITION, 8, 0),
                large(OTHER, 7, 0),
                large(PARTITION, -1, -1),
                large(PARTITION, -1, -1))
            .map(batcher::propose)
            .toList();

    batcher.resume();

    assertThat(outcomes.stream().map(each -> each.orTimeout(30, SECONDS).join()))
        .containsOnly(new Appended(42, false));
  }

  private EntryBatcher pausedForLargeBatches(long millis) {
    EntryBatcher batcher = batcher(1 << 20, 8, 1 << 26, millis);
    raft.completesAtOnce = true;
    batcher.pause();
    return batcher;
  }

  /** Only the header's length, producer id and base sequence are set. */
  private static Command large(PartitionId partition, long producerId, int sequence) {
    int bytes = RecordBatch.UNSPLIT_BYTES_MAX + 1;
    ByteBuffer batch = ByteBuffer.allocate(bytes);
    return new Command.Append(
        partition, batch.putInt(8, bytes - 12).putLong(43, producerId).putInt(53, sequence));
  }

  private Outcome completed(SubmissionOutcome submission) {
    raft.sent.clear();
    EntryBatcher batcher = batcher(1 << 20, 1, 1 << 26, 60_000);
    CompletableFuture<Outcome> outcome = batcher.propose(append(0, 10));
    raft.awaitSent(1);
    raft.sent.getFirst().respond.complete(submission);
    return outcome.join();
  }

  private static void propose(EntryBatcher batcher, Command command) {
    var _ = batcher.propose(command);
  }

  private EntryBatcher batcher(int entryBytes, int inFlight, long pendingBytes, long millis) {
    InstantSource clock = () -> Instant.ofEpochMilli(clockMillis);
    ReplicaLimits limits =
        ReplicaLimits.DEFAULTS.withProposals(pendingBytes, entryBytes, inFlight, millis);
    EntryBatcher batcher =
        new EntryBatcher(
            "test",
            raft,
            clock,
            limits,
            time,
            () -> false,
            new EntryParticipants(_ -> null, () -> null),
            new StageTimes());
    batchers.add(batcher);
    return batcher;
  }

  /** The batcher reads the producer's id only; the first four bytes are a number. */
  private static Command append(int number, int bytes) {
    return append(PARTITION, number, bytes);
  }

  private static Command append(PartitionId partition, int number, int bytes) {
    return new Command.Append(
        partition,
        ByteBuffer.allocate(Math.max(bytes, RecordBatch.HEADER_BYTES)).putInt(0, number));
  }

  /** Records entries, and completes them on demand. */
  private static final class RecordingProposals implements ProposalSink {

    private record Sent(DataEntry entry, int bytes, CompletableFuture<SubmissionOutcome> respond) {}

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile @Nullable RuntimeException failNext;
    private volatile boolean completesAtOnce;
    private volatile Applied ofParts = new Appended(42, false);

    @Override
    public CompletableFuture<SubmissionOutcome> submit(DataEntry entry) {
      RuntimeException failure = failNext;
      if (failure != null) {
        failNext = null;
        throw failure;
      }
      ByteBuffer encoded = entry.encode();
      int bytes = encoded.remaining();
      Sent each = new Sent(DataEntry.decode(encoded), bytes, new CompletableFuture<>());
      threads.add(Thread.currentThread());
      sent.add(each);
      if (completesAtOnce) {
        commit(sent.indexOf(each));
      }
      return each.respond;
    }

    void awaitSent(int count) {
      await().until(() -> sent.size() >= count);
    }

    List<Integer> numbers(int at) {
      return sent.get(at).entry.commands().stream()
          .map(command -> ((Command.Append) command).batch().getInt(0))
          .toList();
    }

    void commit(int at) {
      List<Applied> outcomes =
          sent.get(at).entry.commands().stream()
              .map(command ->
                  command instanceof Command.Append append
                      ? new Appended(append.batch().getInt(0), false)
                      : ofParts)
              .toList();
      sent.get(at)
          .respond
          .complete(new SubmissionOutcome.Committed(new EntryReply(outcomes).encode()));
    }
  }

  private static Command chunk(int bytes) {
    return new CompactionCommand.RewriteChunk(
        new PartitionId(1, 0), 0, 0, ByteBuffer.allocate(bytes));
  }
}
