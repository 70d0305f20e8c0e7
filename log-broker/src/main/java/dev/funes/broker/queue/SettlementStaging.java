package dev.funes.broker.queue;

import dev.funes.broker.Retry;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.StageSettlementsRequest;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Adds a queue's partitions to a transaction, and then stages settlements in them. Thread-safe. */
final class SettlementStaging {
  private final TransactionEnlister enlister;
  private final SettlementSender sender;
  private final Retry retry;

  SettlementStaging(TransactionEnlister enlister, SettlementSender sender, Retry retry) {
    this.enlister = enlister;
    this.sender = sender;
    this.retry = retry;
  }

  CompletableFuture<SettleResponse> stage(QueueLayout layout, StageSettlementsRequest request) {
    var producer =
        new TransactionalProducer(
            request.getTransactionalId(),
            request.getProducer().getProducerId(),
            (short) request.getProducer().getEpoch());
    Queue queue = layout.queue();
    List<CompletableFuture<Long>> enlisted =
        partitions(queue, request.getSettlementsList())
            .distinct()
            .mapToObj(partition -> new PartitionId(queue.getTopicId(), partition))
            .map(id ->
                retry.idempotent(() -> enlister.enlistQueue(producer, queue.getQueueId(), id)))
            .toList();
    return Futures.results(enlisted)
        .thenCompose(numbers ->
            Set.copyOf(numbers).size() == 1
                ? sender
                    .inTransaction(producer.producerId(), numbers.getFirst())
                    .settle(layout.current(), request.getSettlementsList())
                : CompletableFuture.completedFuture(allLost(request)));
  }

  /** Leaves out the receipts of a deleted queue with the same name. */
  static IntStream partitions(Queue queue, List<Settlement> settlements) {
    return settlements.stream()
        .map(Settlement::getReceipt)
        .filter(receipt -> receipt.getQueueId() == queue.getQueueId())
        .mapToInt(Receipt::getPartition);
  }

  /** No receipt is of this queue, or the transaction has ended during the call. */
  private static SettleResponse allLost(StageSettlementsRequest request) {
    return SettleResponse.newBuilder()
        .addAllResults(
            Collections.nCopies(request.getSettlementsCount(), SettleResponse.Result.LEASE_LOST))
        .build();
  }
}
