package dev.funes.broker.queue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.Retry;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.SettlePartsRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.SettleResponse.Result;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sends settlements to the leaders of their partitions. Thread-safe. */
final class SettlementSender {
  private final QueuePeerApi leaders;
  private final Retry retry;
  private final SettlePartsRequest template;

  SettlementSender(QueuePeerApi leaders, Retry retry) {
    this(leaders, retry, SettlePartsRequest.getDefaultInstance());
  }

  private SettlementSender(QueuePeerApi leaders, Retry retry, SettlePartsRequest template) {
    this.template = template;
    this.leaders = leaders;
    this.retry = retry;
  }

  /** Returns a sender that stages its settlements in a transaction. */
  SettlementSender inTransaction(long producerId, long number) {
    return new SettlementSender(
        leaders,
        retry,
        template.toBuilder().setProducerId(producerId).setTransactionNumber(number).build());
  }

  /** A leader that fails makes the results of its settlements UNKNOWN, and affects no others. */
  CompletableFuture<SettleResponse> settle(QueueLayout layout, List<Settlement> settlements) {
    return settle(layout, settlements, false);
  }

  /**
   * @param repeated true if an earlier attempt may have been applied
   */
  private CompletableFuture<SettleResponse> settle(
      QueueLayout layout, List<Settlement> settlements, boolean repeated) {
    Result[] results = new Result[settlements.size()];
    Arrays.fill(results, Result.LEASE_LOST); // For receipts of a deleted queue with the same name.
    List<Integer> current =
        IntStream.range(0, results.length)
            .filter(
                i -> settlements.get(i).getReceipt().getQueueId() == layout.queue().getQueueId())
            .boxed()
            .toList();
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    layout
        .split(current, i -> settlements.get(i).getReceipt().getPartition())
        .forEach((parts, indexes) ->
            calls.add(
                send(layout, parts, indexes.stream().map(settlements::get).toList(), repeated)
                    .thenAccept(some -> {
                      for (int i = 0; i < indexes.size(); i++) {
                        results[indexes.get(i)] = some.get(i);
                      }
                    })));
    return Futures.results(calls)
        .thenApply(_ -> SettleResponse.newBuilder().addAllResults(Arrays.asList(results)).build());
  }

  /** Returns records that no consumer has seen. If that fails, their leases expire. */
  void giveBack(QueueLayout layout, List<Delivery> deliveries) {
    var _ =
        settle(
            layout,
            deliveries.stream()
                .map(delivery ->
                    Settlement.newBuilder()
                        .setReceipt(delivery.getReceipt())
                        .setAction(Settlement.Action.RETURN)
                        .build())
                .toList());
  }

  private CompletableFuture<List<Result>> send(
      QueueLayout layout, QueueParts parts, List<Settlement> settlements, boolean repeated) {
    SettlePartsRequest request =
        template.toBuilder().setParts(parts).addAllSettlements(settlements).build();
    return retry
        .until(layout::isOutdated)
        .idempotentAttempts(maybeApplied ->
            leaders
                .settle(request)
                .thenApply(SettleResponse::getResultsList)
                .thenApply(results ->
                    (maybeApplied || repeated) && request.getTransactionNumber() == 0
                        ? ofRepetition(settlements, results)
                        : results))
        .exceptionallyCompose(failure -> {
          BrokerError error = BrokerErrors.from(failure);
          if (error.code() == ErrorCode.UNKNOWN_QUEUE) {
            throw new BrokerException(error);
          }
          return layout.isOutdated()
              ? settle(
                      layout.current(),
                      settlements,
                      repeated || error.code() == ErrorCode.UNKNOWN_OUTCOME)
                  .thenApply(SettleResponse::getResultsList)
              : CompletableFuture.completedFuture(
                  Collections.nCopies(settlements.size(), Result.UNKNOWN));
        });
  }

  /**
   * A NACK, REJECT or RETURN ends its lease, so a repetition may have lost to the first attempt.
   */
  private static List<Result> ofRepetition(List<Settlement> settlements, List<Result> results) {
    return IntStream.range(0, results.size())
        .mapToObj(i ->
            switch (settlements.get(i).getAction()) {
              case NACK, REJECT, RETURN ->
                  results.get(i) == Result.LEASE_LOST ? Result.UNKNOWN : results.get(i);
              default -> results.get(i);
            })
        .toList();
  }
}
