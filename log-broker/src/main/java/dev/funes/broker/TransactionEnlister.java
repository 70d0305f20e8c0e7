package dev.funes.broker;

import dev.funes.cluster.PartitionId;
import java.util.List;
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
  /** Keeps a request below 64 KiB, which every node accepts. */
  int PARTITIONS_MAX = 1_000;

  /**
   * Returns a future for each of up to {@link #PARTITIONS_MAX} partitions, which share one call and
   * one Raft command.
   */
  List<CompletableFuture<Long>> enlist(
      TransactionalProducer producer, List<PartitionId> partitions, boolean adds);

  CompletableFuture<Long> enlist(TransactionalProducer producer, String group, boolean adds);

  /** Always adds the participant. */
  CompletableFuture<Long> enlistQueue(
      TransactionalProducer producer, long queueId, PartitionId partition);
}
