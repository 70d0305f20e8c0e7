package dev.funes.replication.apply;

import static dev.funes.replication.apply.SlotCommands.abort;
import static dev.funes.replication.apply.SlotCommands.commit;
import static dev.funes.replication.apply.SlotCommands.open;
import static dev.funes.replication.apply.SlotCommands.plain;
import static dev.funes.replication.apply.SlotCommands.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.DropPartition;
import dev.funes.replication.command.Command.ExpireProducers;
import dev.funes.replication.command.Command.ExpireSlots;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.Command.TrimBefore;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Conflict;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Fenced;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.NoOpenSlot;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.command.TestCommands;
import dev.funes.transaction.AbortedRows;
import dev.funes.transaction.AbortedTransaction;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.SlotRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionSlotsTest {
  private static final PartitionId P = new PartitionId(1, 0);
  private static final long A = 7;
  private static final long B = 8;
  private static final Applied DONE = new Done();
  private static final Applied NO_SLOT = new NoOpenSlot();

  private StateHarness replica;
  private int index;
  private long nowMillis = 1_000;

  @BeforeEach
  void createPartition(@TempDir Path directory) throws IOException {
    replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    apply(put(P));
  }

  @AfterEach
  void close() {
    replica.abandon();
  }

  @Test
  void aTransactionHoldsTheStableOffsetFromItsFirstRecordToItsMarker() throws IOException {
    apply(open(P, A, 0, 1), plain(P, "before"));
    assertThat(log().stableOffset()).isEqualTo(1);
    assertThat(slots().hasMarkers(P)).isFalse();

    apply(write(P, A, 0, 0, "inside"), plain(P, "after"));
    assertThat(log().stableOffset()).isEqualTo(1);
    assertThat(slots().open(P))
        .containsExactly(new PartitionSlot.Open("app-7", A, (short) 0, 1, 1, nowMillis));

    apply(commit(P, A, 1, 1));
    assertThat(CommittedReads.all(replica, P)).containsExactly("before", "inside", "after");
    assertThat(CommittedReads.batches(log(), 3, log().stableOffset()))
        .map(RecordBatch::producerId, RecordBatch::producerEpoch, Marker::commits)
        .containsExactly(tuple(A, (short) 1, true));
  }

  @Test
  void aBatchNeedsAnOpenSlotOfItsEpoch() throws IOException {
    assertThat(apply(write(P, A, 1, 0, "early"), open(P, A, 1, 1))).containsExactly(NO_SLOT, DONE);
    assertThat(
            apply(write(P, A, 0, 0, "old"), write(P, A, 2, 0, "new"), write(P, B, 1, 0, "other")))
        .containsExactly(new Fenced((short) 1), NO_SLOT, NO_SLOT);
    assertThat(apply(abort(P, A, 1, 1), write(P, A, 1, 0, "late"))).containsExactly(DONE, NO_SLOT);
    assertThat(apply(new Append(P, Marker.of(A, (short) 1, true, 0))).getFirst())
        .isInstanceOf(Invalid.class);

    assertThat(log().endOffset()).as("an empty transaction has no marker").isZero();
  }

  @Test
  void aLateOpenCannotLeaveATransactionHanging() throws IOException {
    PartitionId later = new PartitionId(2, 0);
    assertThat(apply(abort(P, A, 0, 5), abort(later, A, 1, 5), open(later, B, 0, 1), put(later)))
        .containsExactly(DONE, DONE, new UnknownPartition(), DONE);

    assertThat(apply(open(P, A, 0, 5), open(P, A, 0, 4), open(later, A, 0, 5)))
        .containsExactly(NO_SLOT, NO_SLOT, new Fenced((short) 1));
    assertThat(apply(open(P, A, 0, 6), open(P, A, 0, 6))).containsExactly(DONE, DONE);
  }

  @Test
  void lateAndRepeatedCommandsDoNotAffectTheNextTransaction() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "first"), abort(P, A, 0, 1), abort(P, A, 0, 1));
    apply(open(P, A, 0, 2));

    assertThat(apply(write(P, A, 0, 0, "first"))).containsExactly(new Appended(0, true));
    assertThat(log().stableOffset()).as("a duplicate holds nothing").isEqualTo(2);
    apply(write(P, A, 0, 1, "second"), abort(P, A, 0, 1), open(P, A, 0, 1), open(P, A, 0, 2));
    assertThat(log().stableOffset()).isEqualTo(2);

    apply(commit(P, A, 0, 2));
    assertThat(CommittedReads.all(replica, P)).containsExactly("second");
    assertThat(log().endOffset()).isEqualTo(4);
  }

  @Test
  void aLaterDecisionNeverCommitsAnEarlierTransaction() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "undecided"), commit(P, A, 0, 2));

    assertThat(log().stableOffset()).isEqualTo(2);
    assertThat(CommittedReads.all(replica, P)).isEmpty();
  }

  @Test
  void aRejectedFirstBatchHoldsNothing() throws IOException {
    Append conditional = new Append(P, write(P, A, 0, 0, "x").batch(), 9);

    assertThat(apply(open(P, A, 0, 1), conditional, plain(P, "plain"))).contains(new Conflict(0));
    assertThat(CommittedReads.all(replica, P)).containsExactly("plain");
  }

  @Test
  void readersSeeNoAbortedRecordInTheMiddleOfAnEntry() throws IOException {
    List<String> seen = new ArrayList<>();
    log().addListener(() -> seen.addAll(CommittedReads.all(replica, P)));

    apply(
        open(P, A, 0, 1),
        write(P, A, 0, 0, "aborted"),
        abort(P, A, 1, 1),
        open(P, B, 0, 1),
        write(P, B, 0, 0, "committed"),
        commit(P, B, 1, 1));

    assertThat(seen).containsExactly("committed");
  }

  @Test
  void aLookupFindsTheAbortedTransactionsThatOverlapARange() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "long"));
    for (int number = 1; number <= 3; number++) {
      apply(
          open(P, B, number, number), write(P, B, number, 0, "short"), abort(P, B, number, number));
    }
    apply(abort(P, A, 1, 1));
    AbortedTransaction spanning = new AbortedTransaction(A, 0, 7);

    assertThat(slots().aborted(P, 0, 1)).containsExactly(spanning);
    assertThat(slots().aborted(P, 3, 5)).containsExactly(spanning, new AbortedTransaction(B, 3, 4));
    assertThat(slots().aborted(P, 7, 8)).containsExactly(spanning);
    assertThat(slots().aborted(P, 8, 9)).isEmpty();
  }

  @Test
  void aRestartRestoresTheStableOffsetAndTheAbortedTransactions() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "aborted"), abort(P, A, 1, 1), plain(P, "plain"));
    apply(open(P, B, 0, 1), write(P, B, 0, 0, "open"));

    replica.closeAndReopen();
    assertThat(CommittedReads.all(replica, P)).containsExactly("plain");
    replica.state.reopen(); // As after a copy of a checkpoint.
    assertThat(CommittedReads.all(replica, P)).containsExactly("plain");

    apply(commit(P, B, 1, 1));
    assertThat(CommittedReads.all(replica, P)).containsExactly("plain", "open");
  }

  @Test
  void aTrimDeletesOnlyTheRowsWhoseMarkersAreGone() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "a"), abort(P, A, 1, 1));
    apply(open(P, B, 0, 1), write(P, B, 0, 0, "b"), write(P, B, 0, 1, "b"), new TrimBefore(P, 3));
    assertThat(log().stableOffset()).as("never below the log start offset").isEqualTo(3);

    apply(abort(P, B, 1, 1), new TrimBefore(P, 4));
    assertThat(storedRows()).containsExactly(new AbortedTransaction(B, 2, 4));
    apply(new TrimBefore(P, 5));
    assertThat(storedRows()).isEmpty();
  }

  @Test
  void aDropLeavesNothingBehind() throws IOException {
    String empty = replica.state.keyed().digest().hex();
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "a"), abort(P, A, 1, 1));
    apply(open(P, B, 0, 1), write(P, B, 0, 0, "b"), new DropPartition(P));
    assertThat(replica.state.keyed().digest().hex()).isEqualTo(empty);
    assertThat(slots().open(P)).isEmpty();

    assertThat(apply(commit(P, B, 1, 1), new ExpireSlots(nowMillis + 1))).containsOnly(DONE);
    assertThat(replica.state.keyed().digest().hex()).isEqualTo(empty);
    assertThat(slots().hasMarkers(P)).isFalse();
  }

  @Test
  void onlyClosedSlotsExpire() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "a"), abort(P, B, 1, 1));
    nowMillis += 10;
    apply(abort(P, 9, 1, 1), new ExpireSlots(nowMillis), new ExpireProducers(nowMillis));

    List<Long> left = new ArrayList<>();
    SlotRows.forEach(replica.state.keyed().rows(), (_, slot) -> left.add(slot.producerId()));
    assertThat(left).containsExactly(A, 9L);
    assertThat(apply(write(P, A, 0, 1, "b"))).containsExactly(new Appended(1, false));

    apply(commit(P, A, 1, 1), new ExpireSlots(nowMillis + 1));
    replica.closeAndReopen();
    assertThat(slots().hasMarkers(P)).isTrue();
  }

  @Test
  void aPlainAppendWritesNothingToTheDatabase() throws IOException {
    apply(open(P, A, 0, 1), write(P, A, 0, 0, "a"));
    long written = replica.state.keyed().appliedIndex();

    apply(plain(P, "plain"));

    assertThat(replica.state.keyed().appliedIndex()).isEqualTo(written);
  }

  private List<AbortedTransaction> storedRows() {
    return AbortedRows.overlapping(replica.state.keyed().rows(), P, 0, Long.MAX_VALUE);
  }

  private static Command put(PartitionId id) {
    return new PutPartition(id, "topic-" + id.topicId(), TestCommands.SMALL);
  }

  private List<Applied> apply(Command... commands) throws IOException {
    return replica.apply(index++, new DataEntry(nowMillis, List.of(commands))).outcomes();
  }

  private PartitionLog log() {
    return replica.log(P);
  }

  private PartitionSlots slots() {
    return replica.state.slots();
  }
}
