package dev.funes.broker.topic;

import dev.funes.broker.routing.ReadBarriers;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Waits until a new topic's partitions exist on this node, so that its creator can use them at
 * once. The wait is bounded; a write creates a partition that is still missing.
 */
public final class PartitionReadiness {
  private static final int WAIT_MILLIS_MAX = 3_000;

  private final Replica replica;
  private final ReadBarriers barriers;

  public PartitionReadiness(Replica replica, ReadBarriers barriers) {
    this.replica = replica;
    this.barriers = barriers;
  }

  /** Never fails. */
  CompletableFuture<Void> await(String name, long topicId) {
    return barriers
        .view()
        .thenCompose(view -> {
          Topic topic = view.topic(name);
          return topic == null || topic.topicId() != topicId
              ? CompletableFuture.<Void>completedFuture(null)
              : await(topic);
        })
        .exceptionally(_ -> null);
  }

  /** Waits for a topic that this node has applied. Never fails. */
  public CompletableFuture<Void> await(Topic topic) {
    CompletableFuture<Void> ready = new CompletableFuture<>();
    Missing missing = new Missing(topic);
    Consumer<PartitionId> check =
        _ -> {
          if (missing.isNone()) {
            ready.complete(null);
          }
        };
    replica.addPartitionListener(check);
    check.accept(topic.partition(0));
    return ready
        .completeOnTimeout(null, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> replica.removePartitionListener(check));
  }

  /** The local partitions that do not exist yet. One that was found is not checked again. */
  private final class Missing {
    private final Topic topic;
    private int first;

    Missing(Topic topic) {
      this.topic = topic;
    }

    synchronized boolean isNone() {
      while (first < topic.partitionCount() && isThere(topic.partition(first))) {
        first++;
      }
      return first == topic.partitionCount();
    }

    private boolean isThere(PartitionId partition) {
      RaftGroupId group = replica.placement().raftGroupOf(partition);
      return replica.log(partition) != null || !replica.isHere(group);
    }
  }
}
