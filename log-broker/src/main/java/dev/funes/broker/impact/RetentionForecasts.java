package dev.funes.broker.impact;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PeerClient;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.ForecastRetentionRequest;
import dev.funes.proto.v1.ForecastRetentionRequest.Query;
import dev.funes.proto.v1.ForecastRetentionResponse;
import dev.funes.proto.v1.TopicSettings;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.data.RetentionFloor;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;

/** Runs retention's own computation with other settings, on the partition leaders. Thread-safe. */
record RetentionForecasts(Routing routing, RetentionFloor floor, InstantSource clock) {
  /** Returns the log start offset that each rule gives each partition of its topic. */
  Map<RetentionRule, Map<Integer, Long>> starts(ImpactCall call, List<RetentionRule> rules) {
    record Target(Query query, Map<Integer, Long> starts) {}
    Map<RetentionRule, Map<Integer, Long>> result = new HashMap<>();
    Map<RaftGroupId, List<Target>> byGroup = new HashMap<>();
    for (RetentionRule rule : Set.copyOf(rules)) {
      Map<Integer, Long> starts = new HashMap<>();
      result.put(rule, starts);
      rule.topic()
          .partitions()
          .forEach(partition ->
              byGroup
                  .computeIfAbsent(routing.topics().raftGroup(partition), _ -> new ArrayList<>())
                  .add(new Target(query(rule, partition), starts)));
    }
    byGroup.forEach((group, targets) -> {
      for (List<Target> batch :
          targets.stream().gather(Gatherers.windowFixed(ImpactCall.BATCH_MAX)).toList()) {
        var request =
            ForecastRetentionRequest.newBuilder()
                .setRaftGroup(group.value())
                .addAllQueries(batch.stream().map(Target::query).toList())
                .build();
        ForecastRetentionResponse response =
            call.await(() -> ask(group, request, call.node.peers()));
        for (int i = 0; i < batch.size(); i++) {
          batch
              .get(i)
              .starts()
              .put(request.getQueries(i).getPartition(), response.getStartOffsets(i));
        }
      }
    });
    return result;
  }

  CompletableFuture<ForecastRetentionResponse> serve(ForecastRetentionRequest request) {
    RaftGroupId group = new RaftGroupId(request.getRaftGroup());
    return routing
        .router()
        .route(
            group,
            true,
            () -> here(group, request),
            _ -> {
              throw new IllegalStateException("a forwarded request is not forwarded again");
            });
  }

  private CompletableFuture<ForecastRetentionResponse> ask(
      RaftGroupId group, ForecastRetentionRequest request, PeerClient peers) {
    return routing
        .router()
        .route(
            group,
            false,
            () -> here(group, request),
            leader ->
                peers.call(
                    leader,
                    request,
                    ForecastRetentionResponse.class,
                    PeerClient.CALL_MILLIS_MAX,
                    BrokerErrors::unavailable));
  }

  private CompletableFuture<ForecastRetentionResponse> here(
      RaftGroupId group, ForecastRetentionRequest request) {
    return routing
        .barriers()
        .read(group)
        .thenApply(_ ->
            ForecastRetentionResponse.newBuilder()
                .addAllStartOffsets(
                    request.getQueriesList().stream().map(query -> start(group, query)).toList())
                .build());
  }

  private long start(RaftGroupId synced, Query query) {
    PartitionId partition = new PartitionId(query.getTopicId(), query.getPartition());
    DataGroup group = routing.replica().dataGroup(synced);
    PartitionLog log = group == null ? null : group.log(partition);
    if (group != null && group.moves().isClosed(partition)) {
      throw new BrokerException(BrokerErrors.PARTITION_MOVING);
    }
    if (log == null) {
      return 0;
    }
    TopicSettings given = query.getSettings();
    long start =
        log.retentionStart(
            new LogSettings(
                (int) given.getSegmentBytes(),
                given.getSegmentMillis(),
                given.getRetentionMillis(),
                given.getRetentionBytes()),
            clock.millis() + query.getAheadMillis());
    for (long queue : query.getHoldingQueueIdsList()) {
      start = Math.min(start, floor.offset(queue, partition));
    }
    return Math.max(start, log.logStartOffset());
  }

  private static Query query(RetentionRule rule, PartitionId partition) {
    LogSettings settings = rule.settings();
    return Query.newBuilder()
        .setTopicId(partition.topicId())
        .setPartition(partition.partition())
        .setSettings(
            TopicSettings.newBuilder()
                .setSegmentBytes(settings.segmentBytes())
                .setSegmentMillis(settings.segmentMillis())
                .setRetentionMillis(settings.retentionMillis())
                .setRetentionBytes(settings.retentionBytes()))
        .setAheadMillis(rule.aheadMillis())
        .addAllHoldingQueueIds(rule.holders())
        .build();
  }
}
