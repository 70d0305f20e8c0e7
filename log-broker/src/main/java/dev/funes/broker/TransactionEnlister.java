package dev.funes.broker;

import dev.funes.cluster.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the coordinator of a transactional id, on any node, whether a partition or group takes part
 * in the open transaction. The caller has authorized the request.
 *
 * <p>A future completes with the transaction's number once the coordinator has durably recorded the
 * participant, and otherwise fails with a {@link BrokerException}. Calls may be repeated.
 *
 * <p>If {@code adds} is true, the call adds the participant and begins a transaction if necessary.
 * If it is false, the participant must have been added before.
 */
public interface TransactionEnlister {
  CompletableFuture<Long> enlist(
      TransactionalProducer producer, PartitionId partition, boolean adds);

  CompletableFuture<Long> enlist(TransactionalProducer producer, String group, boolean adds);

  /** Always adds the participant. */
  CompletableFuture<Long> enlistQueue(
      TransactionalProducer producer, long queueId, PartitionId partition);
}
