package dev.funes.broker;

import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.TransactionState;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.proto.v1.TransactionTopic;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Lets a reader wait for the transactions that hide records from it, and names them. */
public final class TransactionWait {
  private static final int DESCRIBED_MAX = 100;
  private static final long NAMING_MILLIS_MAX = 2_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private TransactionWait() {}

  /**
   * Repeats a lookup until its stable offset has reached {@code offset}, and returns that result.
   * Blocks, and returns nothing if the time is up first.
   */
  public static <T> Optional<T> until(
      long offset, Supplier<T> lookUp, ToLongFunction<T> stableOffset, BooleanSupplier hasTime) {
    while (true) {
      T found = lookUp.get();
      if (stableOffset.applyAsLong(found) >= offset) {
        return Optional.of(found);
      } else if (!hasTime.getAsBoolean()) {
        return Optional.empty();
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /**
   * Returns a phrase for an error message, and never fails. It names the oldest open transaction of
   * the partition that the principal may describe.
   */
  public static CompletableFuture<String> name(
      TransactionApi transactions, RequestContext context, String topic, int partition) {
    String place = " in partition %d of topic %s".formatted(partition, topic);
    ListTransactionsRequest open =
        ListTransactionsRequest.newBuilder()
            .addStates(TransactionState.TRANSACTION_STATE_OPEN)
            .addStates(TransactionState.TRANSACTION_STATE_COMMITTING)
            .addStates(TransactionState.TRANSACTION_STATE_ABORTING)
            .build();
    return CompletableFuture.completedFuture(open)
        .thenCompose(request -> transactions.list(context, request))
        .thenCompose(listed ->
            first(
                transactions,
                context,
                listed.getTransactionsList().stream()
                    .sorted(Comparator.comparingLong(TransactionSummary::getOpenMillis).reversed())
                    .limit(DESCRIBED_MAX)
                    .iterator(),
                each ->
                    each.getTopic().equals(topic) && each.getPartitionsList().contains(partition)))
        .exceptionally(_ -> Optional.empty())
        .completeOnTimeout(Optional.empty(), NAMING_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .thenApply(id ->
            id.map("the open transaction of '%s'"::formatted).orElse("an open transaction")
                + place);
  }

  private static CompletableFuture<Optional<String>> first(
      TransactionApi transactions,
      RequestContext context,
      Iterator<TransactionSummary> candidates,
      Predicate<TransactionTopic> hasPartition) {
    if (!candidates.hasNext()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    String id = candidates.next().getTransactionalId();
    return transactions
        .describe(context, DescribeTransactionRequest.newBuilder().setTransactionalId(id).build())
        .thenCompose(described ->
            described.getTopicsList().stream().anyMatch(hasPartition)
                ? CompletableFuture.completedFuture(Optional.of(PrintableText.of(id, id.length())))
                : first(transactions, context, candidates, hasPartition));
  }
}
