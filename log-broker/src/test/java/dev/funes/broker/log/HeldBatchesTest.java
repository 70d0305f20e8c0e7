package dev.funes.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** {@link HeldBatches} and {@link SlotOpener}, with a coordinator that responds when told to. */
class HeldBatchesTest {
  private static final PartitionId P = new PartitionId(1, 0);
  private static final PartitionId Q = new PartitionId(1, 1);
  private static final TransactionalProducer PRODUCER =
      new TransactionalProducer("app", 7, (short) 0);

  private final List<CompletableFuture<Long>> calls = new ArrayList<>();
  private final List<String> proposed = new ArrayList<>();
  private final CompletableFuture<Outcome> applied = new CompletableFuture<>();
  private final HeldBatches held = new HeldBatches(Runnable::run);
  private final SlotOpener slots = new SlotOpener(new PendingCoordinator(), Runnable::run);

  private final class PendingCoordinator implements TransactionEnlister {
    @Override
    public CompletableFuture<Long> enlistQueue(
        TransactionalProducer producer, long queueId, PartitionId partition) {
      throw new AssertionError("a batch enlists no queue");
    }

    @Override
    public CompletableFuture<Long> enlist(
        TransactionalProducer producer, PartitionId partition, boolean adds) {
      calls.add(new CompletableFuture<>());
      return calls.getLast();
    }

    @Override
    public CompletableFuture<Long> enlist(
        TransactionalProducer producer, String group, boolean adds) {
      throw new AssertionError("a batch has no group");
    }
  }

  @Test
  void partitionsEnlistAtTheSameTimeAndEachKeepsItsOrder() {
    var _ = transactional(P, "p1");
    var _ = held.hold(P, CompletableFuture.completedFuture(null), () -> propose("plain"));
    var _ = transactional(P, "p2");
    var _ = transactional(Q, "q1");
    assertThat(calls).hasSize(2);
    assertThat(proposed).isEmpty();

    calls.get(1).complete(5L);
    assertThat(held.holds(Q)).isFalse();
    assertThat(held.holds(P)).isTrue();
    calls.get(0).complete(5L);

    assertThat(proposed).containsExactly("open 1", "q1", "open 0", "p1", "plain", "p2");
    assertThat(held.holds(P)).isFalse();
  }

  @Test
  void theCoordinatorIsAskedAgainOnlyAfterTheOpenHasAnOutcome() {
    var _ = transactional(P, "p1");
    calls.getFirst().complete(5L);
    var _ = transactional(P, "p2");
    assertThat(calls).hasSize(1);

    applied.complete(new Outcome.Busy(10));
    var _ = transactional(P, "p1");
    assertThat(calls).hasSize(2);
  }

  @Test
  void waitingBatchesShareAnErrorAndPlainOnesGoOn() {
    CompletableFuture<Outcome> first = transactional(P, "p1");
    CompletableFuture<Outcome> second = transactional(P, "p2");
    var _ = held.hold(P, CompletableFuture.completedFuture(null), () -> propose("plain"));
    BrokerError fenced = BrokerErrors.of(ErrorCode.PRODUCER_FENCED, "fenced");

    calls.getFirst().completeExceptionally(new BrokerException(fenced));

    assertThat(List.of(error(first), error(second))).containsOnly(fenced);
    assertThat(proposed).containsExactly("plain");
  }

  @Test
  void aBatchIsRetriedWhileThePreviousTransactionIsEnding() {
    CompletableFuture<Outcome> batch = transactional(P, "p1");

    calls
        .getFirst()
        .completeExceptionally(
            new BrokerException(BrokerErrors.of(ErrorCode.TRANSACTION_ENDING, "ending")));

    assertThat(error(batch).code()).isEqualTo(ErrorCode.RETRY);
  }

  private CompletableFuture<Outcome> transactional(PartitionId id, String name) {
    CompletableFuture<?> opened =
        slots.open(id, PRODUCER, true, open -> propose("open " + open.partition().partition()));
    return held.hold(id, opened, () -> propose(name));
  }

  private CompletableFuture<Outcome> propose(String name) {
    proposed.add(name);
    return applied;
  }

  private static BrokerError error(CompletableFuture<Outcome> result) {
    return BrokerErrors.from(result.exceptionNow());
  }
}
