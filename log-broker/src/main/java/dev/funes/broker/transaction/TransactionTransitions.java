package dev.funes.broker.transaction;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.AddParticipants;
import dev.funes.replication.command.TransactionCommand.EndKeepingEpoch;
import dev.funes.replication.command.TransactionCommand.EndTransaction;
import dev.funes.replication.command.TransactionCommand.ExtendTransaction;
import dev.funes.replication.command.TransactionCommand.InitTransactions;
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRecord;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the transitions of transactional ids on their coordinator. Thread-safe. A future
 * completes with the record after the transition, or fails with a {@link BrokerException}.
 */
final class TransactionTransitions {
  /**
   * How long a request waits for the participants to store a decision. That normally takes one Raft
   * write, which is much less than a client's backoff.
   */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final CoordinatorNode node;
  private final DecisionDeliveries deliveries;
  private final Executor executor;

  TransactionTransitions(CoordinatorNode node, DecisionDeliveries deliveries) {
    this.node = node;
    this.deliveries = deliveries;
    this.executor = node.executor();
  }

  CompletableFuture<TransactionRecord> init(
      Group group, String id, int timeoutMillis, @Nullable ProducerPair previous) {
    return afterDelivery(
            group,
            id,
            deadline(),
            delivered -> new InitTransactions(id, delivered, group.id(), timeoutMillis, previous))
        .thenApply(outcome -> accepted(id, outcome));
  }

  CompletableFuture<TransactionRecord> add(
      Group group, String id, ProducerPair producer, List<Participant> participants) {
    return afterDelivery(
            group,
            id,
            deadline(),
            delivered -> new AddParticipants(id, delivered, producer, participants))
        .thenApply(outcome -> accepted(id, outcome));
  }

  CompletableFuture<TransactionRecord> end(
      Group group, String id, ProducerPair producer, boolean commit) {
    return decide(group, id, new EndTransaction(id, producer, commit));
  }

  /** See {@link dev.funes.broker.TransactionApi#endKeepingEpoch}. */
  CompletableFuture<OptionalLong> endKeepingEpoch(
      Group group, String id, ProducerPair producer, boolean commit, long number) {
    return group
        .propose(new EndKeepingEpoch(id, producer, commit, number))
        .thenComposeAsync(
            outcome ->
                outcome == Rejection.OTHER_NUMBER
                    ? CompletableFuture.completedFuture(OptionalLong.of(openNumber(group, id)))
                    : decided(group, id, outcome).thenApply(_ -> OptionalLong.empty()),
            executor);
  }

  CompletableFuture<TransactionRecord> extend(
      Group group, String id, ProducerPair producer, int timeoutMillis) {
    return group
        .propose(new ExtendTransaction(id, producer, timeoutMillis))
        .thenApplyAsync(outcome -> accepted(id, outcome), executor);
  }

  CompletableFuture<TransactionRecord> abort(Group group, String id, long number) {
    return group
        .propose(new AbortTransaction(id, number, false))
        .thenComposeAsync(
            outcome -> {
              if (outcome == Rejection.UNKNOWN_ID) {
                throw new BrokerException(TransactionErrors.doesNotExist(id));
              }
              return decided(group, id, outcome);
            },
            executor);
  }

  private CompletableFuture<TransactionRecord> decide(Group group, String id, Command command) {
    return group
        .propose(command)
        .thenComposeAsync(outcome -> decided(group, id, outcome), executor);
  }

  /** The decision is final, so the request succeeds even if a participant is slow. */
  private CompletableFuture<TransactionRecord> decided(Group group, String id, Outcome outcome) {
    TransactionRecord record = accepted(id, outcome);
    return awaitDelivery(group, id, record.latest(), deadline())
        .thenApply(_ -> deliveries.current(record));
  }

  /** Proposes a command that apply rejects while a decision is undelivered, and repeats it then. */
  private CompletableFuture<Outcome> afterDelivery(
      Group group,
      String id,
      long deadlineNanos,
      Function<@Nullable TransactionEnd, Command> command) {
    TransactionRecord record = group.rows().get(id);
    CompletableFuture<Outcome> proposed =
        record == null
            ? group.propose(command.apply(null))
            : awaitDelivery(group, id, record.latest(), deadlineNanos)
                .thenCompose(
                    _ -> group.propose(command.apply(deliveries.delivered(record.latest()))));
    return proposed.thenComposeAsync(
        outcome ->
            outcome == Rejection.ENDING && deadlineNanos - node.clock().nanos() > 0
                ? afterDelivery(group, id, deadlineNanos, command)
                : CompletableFuture.completedFuture(outcome),
        executor);
  }

  /** Completes, and never fails, when the decision is delivered or the deadline has passed. */
  private CompletableFuture<Boolean> awaitDelivery(
      Group group, String id, Transaction transaction, long deadlineNanos) {
    CompletableFuture<Boolean> ended =
        deliveries.deliver(group, id, transaction).handle((_, _) -> true);
    return node.clock().completeOnTimeout(ended, false, deadlineNanos - node.clock().nanos());
  }

  private static long openNumber(Group group, String id) {
    TransactionRecord record = group.rows().get(id);
    if (record == null || !record.latest().isOpen()) {
      throw new BrokerException(
          BrokerErrors.retry("the transaction has just ended", TransactionErrors.RETRY_MILLIS));
    }
    return record.latest().number();
  }

  private TransactionRecord accepted(String id, Outcome outcome) {
    return TransactionErrors.accepted(node.placement(), id, outcome);
  }

  private long deadline() {
    return node.clock().nanos() + WAIT_NANOS_MAX;
  }
}
