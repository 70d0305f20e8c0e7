package dev.funes.kafka.transaction;

import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.group.coordinator.TopicPattern;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.TransactionSummary;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles ListTransactions. Clients ask every node, and each lists the ids that it coordinates. */
final class ListTransactionsHandler {
  private final TransactionApi transactions;
  private final Executor executor;

  ListTransactionsHandler(TransactionApi transactions, Executor executor) {
    this.transactions = transactions;
    this.executor = executor;
  }

  CompletableFuture<ListTransactionsResponseData> list(
      KafkaRequest request, ListTransactionsRequestData data) {
    Predicate<String> ids = filter(data.transactionalIdPattern());
    var response =
        new ListTransactionsResponseData()
            .setUnknownStateFilters(
                data.stateFilters().stream().filter(name -> !StateNames.isValid(name)).toList());
    var query =
        ListTransactionsRequest.newBuilder()
            .addAllStates(StateNames.states(data.stateFilters()))
            .addAllProducerIds(data.producerIdFilters())
            .setOpenMillisMin(data.durationFilter() < 0 ? 0 : Math.max(1, data.durationFilter()))
            .build();
    if (query.getStatesCount() == 0 && !data.stateFilters().isEmpty()) {
      return CompletableFuture.completedFuture(response);
    }
    return CoordinatorCalls.call(
        request,
        context ->
            addPages(context, query, ids, response.transactionStates()).thenApply(_ -> response),
        error ->
            new ListTransactionsResponseData().setErrorCode(KafkaErrors.ofGroup(error).code()));
  }

  private CompletableFuture<Void> addPages(
      RequestContext context,
      ListTransactionsRequest query,
      Predicate<String> ids,
      List<TransactionState> listed) {
    return transactions
        .list(context, query)
        .thenComposeAsync(
            page -> {
              page.getTransactionsList().stream()
                  .filter(each -> ids.test(each.getTransactionalId()))
                  .forEach(each -> listed.add(state(each)));
              if (!page.getTruncated()) {
                return CompletableFuture.completedFuture(null);
              }
              String last = page.getTransactionsList().getLast().getTransactionalId();
              return addPages(context, query.toBuilder().setAfter(last).build(), ids, listed);
            },
            executor);
  }

  private static Predicate<String> filter(@Nullable String pattern) {
    if (pattern == null || pattern.isEmpty()) {
      return _ -> true;
    }
    try {
      return TopicPattern.of(pattern)::matches;
    } catch (IllegalArgumentException e) {
      throw Errors.INVALID_REGULAR_EXPRESSION.exception();
    }
  }

  private static TransactionState state(TransactionSummary summary) {
    return new TransactionState()
        .setTransactionalId(summary.getTransactionalId())
        .setProducerId(summary.getProducer().getProducerId())
        .setTransactionState(StateNames.of(summary.getState()));
  }
}
