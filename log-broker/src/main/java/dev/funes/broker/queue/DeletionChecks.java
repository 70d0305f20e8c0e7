package dev.funes.broker.queue;

import dev.funes.broker.DeletionCondition;
import dev.funes.broker.RouteApi;
import dev.funes.broker.TopicLockApi;
import dev.funes.broker.protection.Protection;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Checks the deletion of a queue so that the result holds when it is applied. Thread-safe. */
record DeletionChecks(
    Replica replica,
    Protection protection,
    TopicLockApi locks,
    RouteApi routes,
    Function<List<Queue>, CompletableFuture<List<DescribeQueueResponse>>> describer) {

  QueueDefinitions.DeletionCheck of(DeletionCondition condition) {
    return (queue, deletion) ->
        routes
            .beforeDeletion(queue)
            .thenCompose(kept -> check(queue, condition, steps -> deletion.apply(steps.and(kept))));
  }

  private CompletableFuture<CatalogResult> check(
      Queue queue,
      DeletionCondition condition,
      Function<CatalogChange, CompletableFuture<CatalogResult>> deletion) {
    // Read first, so that a protection which the check misses is a conflict.
    ClusterView view = replica.view();
    Topic topic = view.topic(queue.getTopicId());
    protection.requireUnprotected(queue, "delete");
    if (topic == null) {
      return deletion.apply(CatalogChange.NONE); // The queue was deleted with it.
    }
    CatalogChange unchanged = CatalogChange.NONE.requireTopic(topic, view.placement());
    if (condition.equals(DeletionCondition.NONE)) {
      return deletion.apply(queue.getOwnsTopic() ? unchanged : CatalogChange.NONE);
    }
    Function<CatalogChange, CompletableFuture<CatalogResult>> checked =
        steps ->
            describer
                .apply(List.of(queue))
                .thenCompose(found -> {
                  found.forEach(each -> condition.require(each.getSummary()));
                  return deletion.apply(steps);
                });
    // Any other topic keeps its records, and a reader must not be able to stop its producers.
    boolean stopsAppends = condition.ifEmpty() && queue.getOwnsTopic();
    long queueId = condition.isUnused() == null ? 0 : queue.getQueueId();
    return stopsAppends || queueId != 0
        ? locks.whileLocked(topic, stopsAppends, queueId, checked)
        : checked.apply(CatalogChange.NONE);
  }
}
