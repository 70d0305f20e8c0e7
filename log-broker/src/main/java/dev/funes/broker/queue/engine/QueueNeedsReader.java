package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.queue.engine.call.NeedsCall;
import dev.funes.broker.queue.engine.call.QueueNeeds;
import dev.funes.cluster.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the queues that this node leads which records they need. A response reflects every step
 * before the request, and those steps are committed. Thread-safe.
 */
public final class QueueNeedsReader {
  private final QueueLeaderships leaderships;

  QueueNeedsReader(QueueLeaderships leaderships) {
    this.leaderships = leaderships;
  }

  /** Lists the rows from an offset on, up to a limit. */
  public CompletableFuture<QueueNeeds> page(long queueId, PartitionId partition, long from) {
    return submit(queueId, partition, new NeedsCall(partition.partition(), from, false));
  }

  /** Lists no rows. */
  public CompletableFuture<QueueNeeds> summary(long queueId, PartitionId partition) {
    return page(queueId, partition, Long.MAX_VALUE);
  }

  /** Like {@link #summary}, and commits a step that no earlier one can follow. */
  public CompletableFuture<QueueNeeds> fence(long queueId, PartitionId partition) {
    return submit(queueId, partition, new NeedsCall(partition.partition(), Long.MAX_VALUE, true));
  }

  private CompletableFuture<QueueNeeds> submit(long queueId, PartitionId id, NeedsCall call) {
    QueueRunner runner = leaderships.runner(queueId, id);
    // A queue that is not loaded may be waiting for the caller's removal.
    return runner == null || runner.published() == null
        ? CompletableFuture.failedFuture(
            new BrokerException(BrokerErrors.unavailable("a queue of the topic is not loaded")))
        : runner.submit(call);
  }
}
