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
import java.util.function.Predicate;

/** Tells a reader which transaction it is waiting for. */
public final class OpenTransactionNames {
  private static final int DESCRIBED_MAX = 100;
  private static final long MILLIS_MAX = 2_000;

  private OpenTransactionNames() {}

  /**
   * Returns a phrase for an error message, and never fails. It names the oldest open transaction of
   * the partition that the principal may describe.
   */
  public static CompletableFuture<String> of(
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
        .completeOnTimeout(Optional.empty(), MILLIS_MAX, TimeUnit.MILLISECONDS)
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
