package dev.funes.broker.transaction;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.transaction.Participant;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The decisions that this node is delivering to their participants, or has just delivered.
 * Thread-safe. Losing an entry only repeats a delivery, because the record still marks it as
 * pending.
 */
final class DecisionDeliveries {
  /** Covers the time between reading a record and asking about its decision. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SlotClosing slots;
  private final TransactionMeters meters;
  private final CoordinatorNode node;

  /** A future completes with the time at which the delivery ended, in nanoseconds. */
  private final Map<TransactionEnd, CompletableFuture<Long>> known = new ConcurrentHashMap<>();

  private volatile boolean closed;

  DecisionDeliveries(CoordinatorNode node, SlotClosing slots, TransactionMeters meters) {
    this.slots = slots;
    this.meters = meters;
    this.node = node;
  }

  /**
   * Starts to deliver the transaction's decision, unless that has begun or none is pending. The
   * future completes on any thread when all participants have it, and fails if this node stops
   * trying.
   */
  CompletableFuture<?> deliver(Group group, String id, Transaction transaction) {
    TransactionEnd end = transaction.end();
    if (end == null) {
      return CompletableFuture.completedFuture(null);
    }
    return known.computeIfAbsent(
        end,
        _ ->
            CompletableFuture.completedFuture(end)
                .thenComposeAsync(owed -> send(group, id, transaction, owed), node.executor()));
  }

  /** Returns the transaction's decision if all participants have it, and otherwise null. */
  @Nullable TransactionEnd delivered(Transaction transaction) {
    return deliveredNanos(transaction) == null ? null : transaction.end();
  }

  /** Returns when the decision was delivered; null if it is not known to have been. */
  @Nullable Long deliveredNanos(Transaction transaction) {
    TransactionEnd end = transaction.end();
    CompletableFuture<Long> delivery = end == null ? null : known.get(end);
    return delivery != null && delivery.state() == Future.State.SUCCESS
        ? delivery.resultNow()
        : null;
  }

  /** The record as it is, or as it will be stored shortly if its decision has been delivered. */
  TransactionRecord current(TransactionRecord record) {
    return delivered(record.latest()) == null ? record : record.completed(record.updatedMillis());
  }

  /** Removes the deliveries that failed, and old ones that are no longer pending. */
  void forgetAllBut(Set<TransactionEnd> owed) {
    long nowNanos = node.clock().nanos();
    known
        .entrySet()
        .removeIf(entry ->
            switch (entry.getValue().state()) {
              case RUNNING -> false;
              case SUCCESS ->
                  nowNanos - entry.getValue().resultNow() > KEPT_NANOS
                      && !owed.contains(entry.getKey());
              case FAILED, CANCELLED -> true;
            });
  }

  void close() {
    closed = true;
  }

  private CompletableFuture<Long> send(
      Group group, String id, Transaction transaction, TransactionEnd end) {
    List<Participant> participants = group.rows().participants(id, end.number());
    if (participants.size() != transaction.partitions() + transaction.groups()) {
      throw new BrokerException(
          BrokerErrors.unavailable("the transaction has been completed meanwhile"));
    }
    return slots
        .send(end, participants, () -> !closed && group.leads())
        .thenApply(_ -> {
          meters.ended(transaction.result());
          return node.clock().nanos();
        });
  }
}
