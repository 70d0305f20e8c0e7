package dev.funes.broker.diagnostics;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.HoldingTransaction;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ReplicaReport;
import dev.funes.proto.v1.TransactionState;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reads {@link TransactionFacts} under the access rules. No read fails: what is not known in time
 * is left out.
 *
 * @param startNanos when the explanation was requested
 */
record TransactionSources(Broker broker, RequestContext context, long startNanos) {
  private static final List<TransactionState> INCOMPLETE =
      List.of(
          TransactionState.TRANSACTION_STATE_OPEN,
          TransactionState.TRANSACTION_STATE_COMMITTING,
          TransactionState.TRANSACTION_STATE_ABORTING);

  /** No index leads from a group to its transactions, so this many of the oldest are examined. */
  private static final int EXAMINED_MAX = 20;

  CompletableFuture<TransactionFacts> ofPartitions(
      CompletableFuture<List<ReplicaReport>> replicas) {
    return inTime(replicas.thenCompose(this::holders), List.<TransactionFacts.Holder>of(), 100)
        .thenApply(holders -> new TransactionFacts(holders, Set.of(), List.of()));
  }

  CompletableFuture<TransactionFacts> ofGroup(
      String group, CompletableFuture<List<ReplicaReport>> replicas) {
    FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder().setGroup(group).build();
    var staged =
        read(() -> broker.offsets().fetch(context, request))
            .thenApply(offsets ->
                Set.copyOf(offsets.map(FetchOffsetsResponse::getPendingList).orElse(List.of())));
    var stagers =
        staged.thenCompose(partitions ->
            partitions.isEmpty()
                ? CompletableFuture.completedFuture(List.<DescribeTransactionResponse>of())
                : stagers(group));
    return ofPartitions(replicas)
        .thenCombine(
            stagers, (facts, found) -> new TransactionFacts(facts.holders(), staged.join(), found));
  }

  private CompletableFuture<List<TransactionFacts.Holder>> holders(List<ReplicaReport> replicas) {
    List<HoldingTransaction> oldest =
        TransactionFacts.oldest(
            replicas.stream().flatMap(each -> each.getTransactionsList().stream()).toList());
    return BlockingProbes.all(oldest.stream().map(this::holder).toList())
        .thenApply(holders -> holders.stream().filter(each -> !hasEnded(each)).toList());
  }

  private CompletableFuture<TransactionFacts.Holder> holder(HoldingTransaction held) {
    String id = held.getTransactionalId();
    if (!broker.authorizer().allows(context, Operation.DESCRIBE, Resource.transactionalId(id))) {
      return CompletableFuture.completedFuture(
          new TransactionFacts.Holder(held.toBuilder().clearTransactionalId().build(), null));
    }
    return describe(id)
        .thenApply(described -> new TransactionFacts.Holder(held, described.orElse(null)));
  }

  /** The coordinator is asked after the partitions, so the transaction may have ended since. */
  private static boolean hasEnded(TransactionFacts.Holder holder) {
    DescribeTransactionResponse described = holder.described();
    return described != null
        && (described.getTransaction().getNumber() != holder.held().getNumber()
            || !INCOMPLETE.contains(described.getTransaction().getState()));
  }

  private CompletableFuture<List<DescribeTransactionResponse>> stagers(String group) {
    ListTransactionsRequest request =
        ListTransactionsRequest.newBuilder()
            .addAllStates(INCOMPLETE)
            .setOpenMillisMin(TransactionFacts.REPORTED_MILLIS_MIN)
            .build();
    return read(() -> broker.transactions().list(context, request))
        .thenCompose(listed ->
            BlockingProbes.all(
                listed.stream()
                    .flatMap(each -> each.getTransactionsList().stream())
                    .sorted(Comparator.comparingLong(each -> -each.getOpenMillis()))
                    .limit(EXAMINED_MAX)
                    .map(each -> describe(each.getTransactionalId()))
                    .toList()))
        .thenApply(described ->
            described.stream()
                .flatMap(Optional::stream)
                .filter(each -> each.getGroupsList().contains(group))
                .limit(TransactionFacts.REPORTED_MAX)
                .toList());
  }

  private CompletableFuture<Optional<DescribeTransactionResponse>> describe(String id) {
    DescribeTransactionRequest request =
        DescribeTransactionRequest.newBuilder().setTransactionalId(id).build();
    return read(() -> broker.transactions().describe(context, request));
  }

  private <T> CompletableFuture<Optional<T>> read(Supplier<CompletableFuture<T>> call) {
    return inTime(DiagnosticSources.read(call), Optional.empty(), 0);
  }

  /** These reads follow each other, so they share one deadline. */
  private <T> CompletableFuture<T> inTime(
      CompletableFuture<T> read, T otherwise, long graceMillis) {
    long leftMillis =
        DiagnosticSources.READ_MILLIS_MAX
            - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return read.exceptionally(_ -> otherwise)
        .completeOnTimeout(otherwise, leftMillis + graceMillis, TimeUnit.MILLISECONDS);
  }
}
