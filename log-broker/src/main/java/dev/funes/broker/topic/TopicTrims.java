package dev.funes.broker.topic;

import dev.funes.broker.BrokerException;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.dependants.ChangeGuard;
import dev.funes.broker.protection.ChangeLog;
import dev.funes.broker.routing.LeaderRouter;
import dev.funes.broker.routing.OffsetLookup;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.PartitionTrim;
import dev.funes.proto.v1.TrimPosition;
import dev.funes.proto.v1.TrimTopicRequest;
import dev.funes.proto.v1.TrimTopicResponse;
import dev.funes.proto.v1.TrimmedPartition;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Moves the log start offsets of a topic's partitions forward, through any node. Thread-safe.
 *
 * <p>The leaders first resolve and validate every position, so an invalid request deletes nothing.
 * Then each Raft group commits its own trims. That step is not atomic across Raft groups, but it is
 * safe to repeat.
 */
final class TopicTrims {
  /** For each partition: its start, its requested position, and its end. */
  private static final int LOOKUPS = 3;

  private final Replica replica;
  private final TopicResolver topics;
  private final ReadBarriers barriers;
  private final LeaderRouter router;
  private final OffsetLookup lookup;
  private final ChangeGuard guard;

  TopicTrims(Routing routes, ChangeGuard guard) {
    this.guard = guard;
    this.replica = routes.replica();
    this.topics = routes.topics();
    this.barriers = routes.barriers();
    this.router = routes.router();
    this.lookup = routes.offsets();
  }

  /** Fails with a {@link BrokerException}. The result is ordered by partition. */
  CompletableFuture<TrimTopicResponse> trim(RequestContext context, TrimTopicRequest request) {
    return barriers
        .view()
        .thenCompose(_ -> topics.find(request.getName()))
        .thenCompose(topic ->
            new Trim(topic, context.forwarded(), context.peers())
                .run(context, TrimRequests.partitions(topic, request), request.getDryRun()))
        .thenApply(trimmed -> TrimTopicResponse.newBuilder().addAllPartitions(trimmed).build());
  }

  /** One request. */
  private final class Trim {
    private final Topic topic;
    private final boolean forwarded;
    private final PeerClient peers;

    Trim(Topic topic, boolean forwarded, PeerClient peers) {
      this.topic = topic;
      this.forwarded = forwarded;
      this.peers = peers;
    }

    CompletableFuture<List<TrimmedPartition>> run(
        RequestContext context, List<PartitionTrim> requested, boolean dryRun) {
      CompletableFuture<List<TrimmedPartition>> plan =
          byRaftGroup(requested, this::plan)
              .thenCompose(planned -> guard.trim(context, topic, planned).thenApply(_ -> planned));
      return dryRun
          ? plan
          : plan.thenCompose(planned ->
              byRaftGroup(moves(planned), this::commit)
                  .thenRun(() -> ChangeLog.trimmed(context, topic.name(), planned))
                  .thenApply(_ -> planned));
    }

    private CompletableFuture<List<TrimmedPartition>> byRaftGroup(
        List<PartitionTrim> trims,
        Function<List<PartitionTrim>, CompletableFuture<List<TrimmedPartition>>> step) {
      Map<RaftGroupId, List<PartitionTrim>> shares =
          trims.stream().collect(Collectors.groupingBy(this::raftGroup));
      List<CompletableFuture<List<TrimmedPartition>>> results =
          shares.values().stream().map(step).toList();
      return allOf(results)
          .thenApply(_ ->
              results.stream()
                  .flatMap(result -> result.join().stream())
                  .sorted(Comparator.comparingInt(TrimmedPartition::getPartition))
                  .toList());
    }

    private CompletableFuture<List<TrimmedPartition>> plan(List<PartitionTrim> share) {
      return router.route(
          raftGroup(share.getFirst()),
          forwarded,
          () -> resolve(share),
          leader -> forward(leader, share, true));
    }

    private CompletableFuture<List<TrimmedPartition>> commit(List<PartitionTrim> share) {
      RaftGroupId group = raftGroup(share.getFirst());
      return router.route(
          group,
          forwarded,
          () -> allOf(share.stream().map(this::propose).toList()).thenApply(_ -> List.of()),
          leader ->
              forward(leader, share, false)
                  // Waits for the replica on this node, if any, so that the caller sees the trim.
                  .thenCompose(result -> barriers.read(group).handle((_, _) -> result)));
    }

    private CompletableFuture<List<TrimmedPartition>> resolve(List<PartitionTrim> share) {
      List<OffsetQuery> lookups = new ArrayList<>();
      for (PartitionTrim trim : share) {
        OffsetQuery latest = OffsetQuery.latest(topic.name(), trim.getPartition());
        TrimPosition before = trim.getBefore();
        lookups.add(OffsetQuery.earliest(topic.name(), trim.getPartition()));
        lookups.add(
            before.hasTimestampMillis()
                ? OffsetQuery.atTime(topic.name(), trim.getPartition(), before.getTimestampMillis())
                : latest);
        lookups.add(latest);
      }
      return lookup
          .list(lookups, true, peers)
          .thenApply(found -> {
            List<TrimmedPartition> planned = new ArrayList<>();
            for (int i = 0; i < share.size(); i++) {
              planned.add(planned(share.get(i), found.subList(i * LOOKUPS, (i + 1) * LOOKUPS)));
            }
            return planned;
          });
    }

    private TrimmedPartition planned(PartitionTrim trim, List<OffsetResult> found) {
      long start = found.getFirst().offset();
      long end = found.getLast().offset();
      TrimPosition before = trim.getBefore();
      long offset = before.hasOffset() ? before.getOffset() : found.get(1).offset();
      TrimRequests.requireWithinLog(topic, trim.getPartition(), offset, end);
      return TrimmedPartition.newBuilder()
          .setPartition(trim.getPartition())
          .setPreviousStartOffset(start)
          .setLogStartOffset(Math.max(start, offset))
          .setEndOffset(end)
          .build();
    }

    private CompletableFuture<Void> propose(PartitionTrim trim) {
      return replica
          .trim(topic.partition(trim.getPartition()), trim.getBefore().getOffset())
          .thenAccept(
              outcome -> OutcomeMapping.requireDone(replica.placement(), topic.name(), outcome));
    }

    private CompletableFuture<List<TrimmedPartition>> forward(
        NodeId leader, List<PartitionTrim> share, boolean dryRun) {
      TrimTopicRequest request =
          TrimTopicRequest.newBuilder()
              .setName(topic.name())
              .setTopicId(topic.topicId())
              .addAllPartitions(share)
              .setDryRun(dryRun)
              .setForwarded(true)
              .build();
      CompletableFuture<TrimTopicResponse> response =
          dryRun
              ? peers.read(leader, request, TrimTopicResponse.class)
              : peers.write(leader, request, TrimTopicResponse.class);
      return response.thenApply(TrimTopicResponse::getPartitionsList);
    }

    private RaftGroupId raftGroup(PartitionTrim trim) {
      return topics.raftGroup(topic.partition(trim.getPartition()));
    }
  }

  /** The partitions whose start changes, each with its resolved offset. */
  private static List<PartitionTrim> moves(List<TrimmedPartition> planned) {
    return planned.stream()
        .filter(each -> each.getLogStartOffset() > each.getPreviousStartOffset())
        .map(each ->
            PartitionTrim.newBuilder()
                .setPartition(each.getPartition())
                .setBefore(TrimPosition.newBuilder().setOffset(each.getLogStartOffset()))
                .build())
        .toList();
  }

  private static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }
}
