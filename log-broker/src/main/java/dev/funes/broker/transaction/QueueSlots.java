package dev.funes.broker.transaction;

import dev.funes.cluster.RaftGroupId;
import dev.funes.transaction.Participant;
import dev.funes.transaction.TransactionEnd;
import java.util.concurrent.CompletableFuture;

/** The transaction slots of the queues that this node leads. */
public interface QueueSlots {
  /**
   * Completes once the decision has taken effect, or the queue no longer exists. It may be
   * repeated.
   */
  CompletableFuture<?> close(
      RaftGroupId raftGroup, Participant.QueuePartition queue, TransactionEnd end);
}
