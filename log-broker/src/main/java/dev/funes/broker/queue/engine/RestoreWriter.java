package dev.funes.broker.queue.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.queue.catalog.PendingRestore;
import dev.funes.broker.queue.engine.rows.ReplicaRows;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.transfer.StateImport;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.RestorePartsRequest;
import dev.funes.proto.v1.WriteQueueStateResponse;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/** Stores the pages of a queue's restore on the leader of a Raft group. Thread-safe. */
record RestoreWriter(EngineContext context, QueueLeadership leadership) {
  private static final long RETRY_MILLIS = 20;

  CompletableFuture<WriteQueueStateResponse> write(RestorePartsRequest request) {
    return context
        .queues()
        .sync()
        .thenCompose(_ -> leadership.confirm())
        .thenCompose(_ -> apply(request))
        .thenApply(_ -> WriteQueueStateResponse.getDefaultInstance());
  }

  private CompletableFuture<Void> apply(RestorePartsRequest request) {
    long id = request.getParts().getQueueId();
    Queue queue =
        context
            .queues()
            .policies()
            .applyTo(PendingRestore.require(context.replica().metadata().catalog(), id).queue());
    ReplicaRows rows = new ReplicaRows(leadership.group().rows(), id);
    long version = rows.version(); // First, so that a later seal of a partition is a conflict.
    for (int partition : request.getCompletePartitionsList()) {
      var _ = endOffset(new PartitionId(queue.getTopicId(), partition));
      if (!StateImport.isComplete(rows, partition)) {
        throw new BrokerException(
            BrokerErrors.invalid(
                "restore_ids",
                "partition %d of queue %s lacks its last page"
                    .formatted(partition, queue.getName())));
      }
    }
    if (!request.hasPage()) {
      return completedFuture(null);
    }
    long end = endOffset(new PartitionId(queue.getTopicId(), request.getPage().getPartition()));
    RowDraft.Changes changes =
        StateImport.apply(queue, rows, request.getPage(), end, context.clock().moment());
    return changes.isEmpty() ? completedFuture(null) : store(id, version, changes);
  }

  /** Fails unless the partition is served here. */
  private long endOffset(PartitionId id) {
    DataGroup group = leadership.group();
    if (!context.replica().placement().raftGroupOf(id).equals(group.id())
        || group.moves().isClosed(id)) {
      throw new BrokerException(BrokerErrors.PARTITION_MOVING);
    }
    PartitionLog log = group.log(id);
    return log == null ? 0 : log.endOffset();
  }

  private CompletableFuture<Void> store(long id, long version, RowDraft.Changes changes) {
    Replica replica = context.replica();
    var shortage =
        replica.diskReserve().shortage(replica.placement().replicas(leadership.group().id()));
    if (shortage != null) {
      throw new BrokerException(BrokerErrors.diskFull(shortage));
    }
    return StepWriter.write(
            leadership.group()::propose, leadership::isCurrent, id, version, changes)
        .thenAccept(result -> {
          if (result instanceof StepWriter.Failed) { // A page that is sent again is stored once.
            throw new BrokerException(BrokerErrors.retry("the page was not stored", RETRY_MILLIS));
          }
        });
  }
}
