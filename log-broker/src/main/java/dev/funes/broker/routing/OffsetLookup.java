package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.OffsetResult.Failed;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Looks up offsets on the partition leaders. A leader has applied everything that was acknowledged;
 * a follower may lag.
 */
public final class OffsetLookup {
  private final Replica replica;
  private final TopicResolver topics;
  private final LeaderTracker leaders;
  private final LeaderRouter router;
  private final ReadBarriers barriers;
  private final LocalOffsets local;

  OffsetLookup(
      Replica replica,
      TopicResolver topics,
      LeaderTracker leaders,
      LeaderRouter router,
      ReadBarriers barriers,
      Executor executor) {
    this.replica = replica;
    this.topics = topics;
    this.leaders = leaders;
    this.router = router;
    this.barriers = barriers;
    this.local = new LocalOffsets(replica, executor);
  }

  /** Returns one result per query, in order. Never fails. */
  public CompletableFuture<List<OffsetResult>> list(
      List<OffsetQuery> queries, boolean forwarded, PeerClient peers) {
    List<CompletableFuture<NodeId>> nodes =
        queries.stream().map(partition -> node(partition, forwarded)).toList();
    return allOf(nodes).thenCompose(_ -> ask(queries, nodes, peers));
  }

  /** Finds the leader of the partition. */
  private CompletableFuture<NodeId> node(OffsetQuery query, boolean forwarded) {
    try {
      return topics
          .find(query.topic(), 0, query.partition())
          .thenApply(topic -> {
            PartitionId partition = TopicResolver.partition(topic, query.partition());
            boolean localOnly = forwarded || query.position() instanceof OffsetQuery.LocalOnly;
            return router.target(topics.raftGroup(partition), localOnly);
          });
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<List<OffsetResult>> ask(
      List<OffsetQuery> queries, List<CompletableFuture<NodeId>> nodes, PeerClient peers) {
    OffsetResult[] found = new OffsetResult[queries.size()];
    Map<RaftGroupId, List<Integer>> here = new HashMap<>();
    Map<NodeId, List<Integer>> elsewhere = new HashMap<>();
    for (int i = 0; i < found.length; i++) {
      CompletableFuture<NodeId> node = nodes.get(i);
      if (node.isCompletedExceptionally()) {
        found[i] = new Failed(BrokerErrors.from(node.exceptionNow()));
      } else if (leaders.isSelf(node.join())) {
        here.computeIfAbsent(raftGroup(queries.get(i)), _ -> new ArrayList<>()).add(i);
      } else {
        elsewhere.computeIfAbsent(node.join(), _ -> new ArrayList<>()).add(i);
      }
    }
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    here.forEach((group, indexes) -> calls.add(lookUpHere(group, queries, indexes, found)));
    elsewhere.forEach((node, indexes) -> calls.add(lookUpOn(node, queries, indexes, found, peers)));
    return allOf(calls).thenApply(_ -> List.of(found));
  }

  /** Uses a read barrier, so that a deposed leader cannot return a stale offset. */
  private CompletableFuture<Void> lookUpHere(
      RaftGroupId group, List<OffsetQuery> queries, List<Integer> indexes, OffsetResult[] found) {
    return barriers
        .read(group)
        .thenCompose(_ ->
            allOf(
                indexes.stream()
                    .map(index ->
                        local
                            .lookUp(queries.get(index), group)
                            .thenAccept(result -> found[index] = result))
                    .toList()))
        .exceptionally(failure -> {
          indexes.forEach(index -> found[index] = new Failed(BrokerErrors.from(failure)));
          return null;
        });
  }

  private CompletableFuture<Void> lookUpOn(
      NodeId node,
      List<OffsetQuery> queries,
      List<Integer> indexes,
      OffsetResult[] found,
      PeerClient peers) {
    return peers
        .listOffsets(node, indexes.stream().map(queries::get).toList())
        .handle((results, failure) -> {
          for (int i = 0; i < indexes.size(); i++) {
            int index = indexes.get(i);
            found[index] =
                failure != null ? new Failed(BrokerErrors.from(failure)) : results.get(i);
            if (found[index] instanceof Failed(BrokerError error)) {
              OffsetQuery query = queries.get(index);
              leaders.learn(query.topic(), query.partition(), node, error);
            }
          }
          return null;
        });
  }

  /** If the topic has just been deleted, the lookup fails after the barrier of any Raft group. */
  private RaftGroupId raftGroup(OffsetQuery query) {
    Topic topic = replica.view().topic(query.topic());
    return topic == null || !topic.hasPartition(query.partition())
        ? RaftGroupId.METADATA
        : topics.raftGroup(topic.partition(query.partition()));
  }

  /** Completes normally once all futures have completed or failed. */
  private static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null);
  }
}
