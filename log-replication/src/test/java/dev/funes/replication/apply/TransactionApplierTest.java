package dev.funes.replication.apply;

import static dev.funes.replication.apply.CoordinatorHarness.TIMEOUT_MILLIS;
import static dev.funes.replication.apply.CoordinatorHarness.add;
import static dev.funes.replication.apply.CoordinatorHarness.init;
import static dev.funes.replication.apply.CoordinatorHarness.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.replication.Seed;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.AddParticipants;
import dev.funes.replication.command.TransactionCommand.CompleteTransaction;
import dev.funes.replication.command.TransactionCommand.EndKeepingEpoch;
import dev.funes.replication.command.TransactionCommand.EndTransaction;
import dev.funes.replication.command.TransactionCommand.ExpireTransactions;
import dev.funes.replication.command.TransactionOutcome.Accepted;
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.Transaction.Result;
import dev.funes.transaction.Transaction.Status;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionLimits;
import dev.funes.transaction.TransactionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The transitions of a transactional id. */
class TransactionApplierTest {
  private static final List<String> REQUESTS =
      List.of("add", "commit", "abort", "oldCommit", "oldAbort", "resume", "takeOver", "operator");

  /**
   * After the steps on the left, the result of each of the {@link #REQUESTS}. The producer sends
   * every step and request with its first epoch, so it has missed any response that raised it.
   */
  private static final String TABLE =
      """
      nothing               | ok NOT_OPEN ok NOT_OPEN NOT_OPEN ok ok NOT_OPEN
      add                   | ok ok ok ok ok ENDING ENDING ok
      add commit            | EPOCH_ENDED ok OTHER_DECISION EPOCH_ENDED EPOCH_ENDED ENDING ENDING NOT_OPEN
      add commit done       | EPOCH_ENDED ok OTHER_DECISION EPOCH_ENDED EPOCH_ENDED ok ok NOT_OPEN
      add abort done        | EPOCH_ENDED OTHER_DECISION ok EPOCH_ENDED EPOCH_ENDED ok ok NOT_OPEN
      abort                 | EPOCH_ENDED OTHER_DECISION ok EPOCH_ENDED EPOCH_ENDED ok ok NOT_OPEN
      add oldCommit         | ENDING NOT_OPEN ok ok OTHER_DECISION ENDING ENDING NOT_OPEN
      add oldCommit done    | ok NOT_OPEN ok ok OTHER_DECISION ok ok NOT_OPEN
      add oldAbort done     | ok NOT_OPEN ok OTHER_DECISION ok ok ok NOT_OPEN
      add oldAbort done add | ok ok ok OTHER_NUMBER OTHER_NUMBER ENDING ENDING ok
      add timeout           | TIMED_OUT TIMED_OUT ok TIMED_OUT TIMED_OUT ENDING ENDING NOT_OPEN
      add timeout done      | TIMED_OUT TIMED_OUT ok TIMED_OUT TIMED_OUT ok ok NOT_OPEN
      add timeout done resume | TIMED_OUT TIMED_OUT ok TIMED_OUT TIMED_OUT ok ok NOT_OPEN
      add operator done     | ABORTED_BY_OPERATOR ABORTED_BY_OPERATOR ok ABORTED_BY_OPERATOR ABORTED_BY_OPERATOR ok ok NOT_OPEN
      add resume done       | EPOCH_ENDED EPOCH_ENDED ok EPOCH_ENDED EPOCH_ENDED ok ok NOT_OPEN
      add takeOver          | FENCED FENCED FENCED FENCED FENCED FENCED ENDING NOT_OPEN
      add timeout done takeOver | FENCED FENCED FENCED FENCED FENCED FENCED ok NOT_OPEN
      add commit done takeOver  | FENCED FENCED FENCED FENCED FENCED FENCED ok NOT_OPEN
      """;

  private static final String ID = "app";

  @TempDir Path directory;
  private CoordinatorHarness coordinator;

  @BeforeEach
  void start() throws IOException {
    coordinator = new CoordinatorHarness(directory);
  }

  @AfterEach
  void stop() {
    coordinator.close();
  }

  @Test
  void everyRequestInEveryStateHasItsResult() {
    for (String row : TABLE.lines().toList()) {
      String steps = row.substring(0, row.indexOf('|')).strip();
      List<String> results = new ArrayList<>();
      for (String request : REQUESTS) {
        String id = steps + request;
        ProducerPair first = coordinator.accept(init(id, null)).producer();
        Arrays.stream(steps.split(" "))
            .filter(step -> !step.equals("nothing"))
            .forEach(step -> send(step, id, first));
        TransactionRecord before = coordinator.record(id);

        Applied outcome = send(request, id, first);

        results.add(outcome instanceof Accepted ? "ok" : outcome.toString());
        if (outcome instanceof Rejection
            && !(outcome == Rejection.ENDING && before.latest().isOpen())) {
          assertThat(coordinator.record(id)).as(id).isEqualTo(before);
        }
      }
      assertThat(String.join(" ", results))
          .as(steps)
          .isEqualTo(row.substring(row.indexOf('|') + 2));
    }
  }

  @Test
  void participantsLearnTheRaisedEpochAndARepeatedEndGetsTheSamePair() {
    ProducerPair first = begin();

    ProducerPair next = coordinator.accept(new EndTransaction(ID, first, true)).producer();

    assertThat(next).isEqualTo(new ProducerPair(first.producerId(), (short) 1));
    assertThat(coordinator.apply(add(ID, next, partition(0)))).isEqualTo(Rejection.ENDING);
    assertThat(coordinator.complete(ID))
        .isEqualTo(new TransactionEnd(first.producerId(), (short) 1, 1, true));
    assertThat(coordinator.accept(new EndTransaction(ID, first, true)).producer()).isEqualTo(next);
    assertThat(coordinator.accept(init(ID, first)).producer()).isEqualTo(next);
  }

  @Test
  void aDelayedEndOrCompletionDoesNotTouchTheNextTransaction() {
    ProducerPair first = begin();
    TransactionRecord ended = coordinator.accept(new EndTransaction(ID, first, true));
    TransactionEnd delivered = ended.latest().end();
    TransactionRecord open =
        coordinator.accept(
            new AddParticipants(ID, delivered, ended.producer(), List.of(partition(1))));

    assertThat(coordinator.apply(new EndTransaction(ID, first, true))).isEqualTo(Rejection.FENCED);
    assertThat(coordinator.apply(new AbortTransaction(ID, 1, true)))
        .isEqualTo(Rejection.OTHER_NUMBER);
    coordinator.apply(new CompleteTransaction(ID, delivered));

    assertThat(coordinator.record(ID)).isEqualTo(open);
    assertThat(coordinator.rows().participants(ID, 2)).containsExactly(partition(1));
  }

  @Test
  void aCommitAfterTheDeadlineAbortsEvenIfTheDriverHasNotNoticed() {
    ProducerPair first = begin();
    coordinator.nowMillis += TIMEOUT_MILLIS;
    coordinator.accept(add(ID, first, partition(1))); // It does not extend the deadline.
    coordinator.nowMillis++;

    assertThat(coordinator.apply(new EndTransaction(ID, first, true)))
        .isEqualTo(Rejection.TIMED_OUT);
    assertThat(coordinator.complete(ID).commit()).isFalse();
  }

  @Test
  void anExhaustedEpochTakesANewProducerId() {
    ProducerPair other = coordinator.accept(init("other", null)).producer();
    coordinator.applyAll(Collections.nCopies(ProducerPair.EPOCH_MAX, init(ID, null)));
    ProducerPair last = begin();
    assertThat(last.epoch()).isEqualTo(ProducerPair.EPOCH_MAX);

    ProducerPair next = coordinator.accept(new EndTransaction(ID, last, true)).producer();

    assertThat(next).isEqualTo(ProducerPair.first(CoordinatorHarness.RAFT_GROUP, 2));
    assertThat(next.producerId()).isNotIn(last.producerId(), other.producerId());
    assertThat(coordinator.complete(ID))
        .isEqualTo(new TransactionEnd(last.producerId(), Short.MAX_VALUE, 1, true));
    assertThat(coordinator.accept(new EndTransaction(ID, last, true)).producer()).isEqualTo(next);
    assertThat(coordinator.accept(add(ID, next, partition(0))).latest().number()).isEqualTo(2);
  }

  @Test
  void participantsBeyondTheLimitAreAddedAllOrNone() {
    ProducerPair first = begin();
    coordinator.applyAll(
        IntStream.range(0, TransactionLimits.PARTITIONS_MAX - 1)
            .mapToObj(each -> add(ID, first, partition(each)))
            .toList());
    Participant[] groups =
        IntStream.rangeClosed(0, TransactionLimits.GROUPS_MAX)
            .mapToObj(each -> new Participant.Group("g" + each))
            .toArray(Participant[]::new);

    assertThat(coordinator.apply(add(ID, first, partition(20_000), partition(20_001))))
        .isEqualTo(Rejection.TOO_MANY_PARTITIONS);
    assertThat(coordinator.apply(add(ID, first, groups))).isEqualTo(Rejection.TOO_MANY_GROUPS);
    coordinator.accept(add(ID, first, partition(0), partition(20_002), partition(20_002)));

    assertThat(coordinator.rows().participants(ID, 1)).hasSize(TransactionLimits.PARTITIONS_MAX);
    coordinator.accept(new EndTransaction(ID, first, false));
    coordinator.complete(ID);
    assertThat(coordinator.rows().participants(ID, 1)).isEmpty();
  }

  @Test
  void idleIdsExpireAndFreeCapacity() {
    begin();
    ProducerPair idle = coordinator.accept(init("idle", null)).producer();
    coordinator.applyAll(
        IntStream.range(3, TransactionLimits.IDS_MAX)
            .mapToObj(each -> init("id-" + each, null))
            .toList());
    coordinator.nowMillis++;
    coordinator.accept(init("recent", null));
    assertThat(coordinator.apply(init("one too many", null))).isEqualTo(Rejection.TOO_MANY_IDS);

    coordinator.apply(new ExpireTransactions(coordinator.nowMillis));

    assertThat(coordinator.rows().idle(Long.MAX_VALUE)).containsExactly("recent");
    assertThat(coordinator.rows().active()).containsOnlyKeys(ID);
    assertThat(coordinator.apply(add("idle", idle, partition(0)))).isEqualTo(Rejection.UNKNOWN_ID);
    ProducerPair resumed = coordinator.accept(init("idle", idle)).producer();
    assertThat(resumed.producerId()).isNotEqualTo(idle.producerId());
    assertThat(coordinator.accept(init("idle", idle)).producer())
        .as("a repeated request")
        .isEqualTo(resumed);
    coordinator.accept(init("idle", null));
    assertThat(coordinator.apply(init("idle", idle))).isEqualTo(Rejection.FENCED);
  }

  /** Requests come from current and earlier instances, in any order. */
  @Test
  void aDecisionIsFinalAndReachesEveryParticipantThatWasAdded() {
    Random random = Seed.random("aDecisionIsFinal");
    List<ProducerPair> pairs =
        new ArrayList<>(List.of(coordinator.accept(init(ID, null)).producer()));
    Set<Participant> added = new HashSet<>();
    for (int step = 0; step < 1_500; step++) {
      TransactionRecord before = coordinator.record(ID);
      Transaction was = before.latest();
      ProducerPair caller = pairs.get(Math.max(0, pairs.size() - 1 - random.nextInt(5) / 3));
      Participant participant = partition(random.nextInt(4));
      coordinator.nowMillis += random.nextInt(TIMEOUT_MILLIS / 4);
      Command command = randomCommand(random, was, caller, participant);

      Applied outcome = coordinator.apply(command);

      TransactionRecord after = coordinator.record(ID);
      Transaction now = after.latest();
      if (!now.isActive() || now.number() != was.number()) {
        assertThat(was.isActive())
            .isEqualTo(was.status() == Status.ENDING && command instanceof CompleteTransaction);
        added.clear();
      }
      if (outcome instanceof Accepted && command instanceof AddParticipants) {
        assertThat(caller).isEqualTo(before.producer());
        added.add(participant);
      }
      if (was.status() == Status.ENDING) {
        assertThat(now).isIn(was, was.completed());
      }
      if (was.isOpen() && now.result() == Result.COMMITTED) {
        assertThat(caller).isEqualTo(before.producer());
        assertThat(before.isOverdue(coordinator.nowMillis)).isFalse();
      }
      assertThat(coordinator.rows().participants(ID, now.number()))
          .hasSize(now.partitions())
          .hasSameElementsAs(List.copyOf(added));
      assertThat(coordinator.rows().active())
          .isEqualTo(now.isActive() ? Map.of(ID, after) : Map.of());
      if (!after.producer().equals(before.producer())) {
        assertThat(pairs).doesNotContain(after.producer());
        pairs.add(after.producer());
      }
    }
    assertThat(coordinator.record(ID).latest().number()).isGreaterThan(20);
  }

  private static Command randomCommand(
      Random random, Transaction latest, ProducerPair caller, Participant participant) {
    long number = latest.number() - random.nextInt(2);
    return switch (random.nextInt(10)) {
      case 0 -> init(ID, random.nextBoolean() ? null : caller);
      case 1 -> new EndTransaction(ID, caller, random.nextBoolean());
      case 2 -> new EndKeepingEpoch(ID, caller, random.nextBoolean(), number);
      case 3 -> new AbortTransaction(ID, number, random.nextBoolean());
      case 4, 5 ->
          new CompleteTransaction(
              ID,
              new TransactionEnd(
                  caller.producerId(), caller.epoch(), number, random.nextBoolean()));
      case 6 ->
          latest.end() == null
              ? new ExpireTransactions(0)
              : new CompleteTransaction(ID, latest.end());
      default -> add(ID, caller, participant);
    };
  }

  private ProducerPair begin() {
    ProducerPair producer = coordinator.accept(init(ID, null)).producer();
    coordinator.accept(add(ID, producer, partition(0)));
    return producer;
  }

  private Applied send(String request, String id, ProducerPair producer) {
    return coordinator.apply(
        switch (request) {
          case "add" -> add(id, producer, partition(0));
          case "commit", "abort" -> new EndTransaction(id, producer, request.equals("commit"));
          case "oldCommit", "oldAbort" ->
              new EndKeepingEpoch(id, producer, request.equals("oldCommit"), 1);
          case "resume" -> init(id, producer);
          case "takeOver" -> init(id, null);
          case "timeout", "operator" -> new AbortTransaction(id, 0, request.equals("timeout"));
          case "done" -> new CompleteTransaction(id, coordinator.record(id).latest().end());
          default -> throw new IllegalArgumentException(request);
        });
  }
}
