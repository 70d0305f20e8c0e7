package dev.funes.broker.activity;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.broker.traffic.Traffic;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Takes one round of samples from all nodes. It blocks, so it has a thread of its own. */
final class ActivitySampler {
  static final int ROUND_MILLIS = 2_000;

  /** A later response is used in the next round. */
  private static final int WAIT_MILLIS_MAX = 1_000;

  private static final int CALL_MILLIS_MAX = 5_000;

  /** The calls to one node, of which at most one is in flight. */
  private static final class Source {
    final NodeTotals totals;
    @Nullable CompletableFuture<SampleNodeResponse> call;

    Source(NodeId node) {
      this.totals = new NodeTotals(node.value());
    }
  }

  private final MonitoredNode node;
  private final Replica replica;
  private final Traffic traffic;
  private final OwnSamples own;
  private final GroupLags lags;
  private final LedQueues queues;

  private final RaftGroupReports reports = new RaftGroupReports();
  private final Map<NodeId, Source> sources = new HashMap<>();
  private int leaderlessRounds;

  ActivitySampler(
      MonitoredNode node, Traffic traffic, OwnSamples own, QueueEngine engine, QueueLookup lookup) {
    this.node = node;
    this.replica = node.routing().replica();
    this.traffic = traffic;
    this.own = own;
    this.lags = new GroupLags(node.routing(), node.peers(), node.registry());
    this.queues = new LedQueues(replica, engine, lookup, node.clock());
  }

  ActivityRound sample() {
    long timeMillis = node.clock().millis();
    traffic.removeDeletedTopics();
    reports.nextRound();
    own.publishQueues(queues.sample());
    List<NodeRates> rates = askNodes();
    ClusterView view = replica.view();
    List<CoordinatedGroups> coordinated =
        lags.sample(view, reports.partitions(view.placement()), reports.changedTopics());
    own.publish(coordinated);
    SampleNodeRequest known = reports.request();
    coordinated.forEach(groups -> reports.offer(groups.report(known)));
    sources.values().forEach(source -> source.totals.removeDeletedTopics(view));
    boolean leaderless =
        view.placement().readyRaftGroups().stream().anyMatch(id -> replica.leader(id) == null);
    leaderlessRounds = leaderless ? leaderlessRounds + 1 : 0;
    traffic.leaderless(leaderlessRounds > 1);
    return ActivityRound.of(timeMillis, view.placement(), rates, reports);
  }

  /** Waits until all futures have completed or failed, or the time is up. */
  static void await(List<? extends CompletableFuture<?>> futures, int millisMax) {
    var _ =
        CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
            .handle((_, _) -> true)
            .completeOnTimeout(false, millisMax, TimeUnit.MILLISECONDS)
            .join();
  }

  private List<NodeRates> askNodes() {
    List<NodeId> ids = replica.placement().nodes().stream().map(NodeEndpoint::id).toList();
    sources.keySet().retainAll(ids);
    SampleNodeRequest known = reports.request();
    List<CompletableFuture<SampleNodeResponse>> started = new ArrayList<>();
    for (NodeId id : ids) {
      Source source = sources.computeIfAbsent(id, Source::new);
      if (source.call == null) {
        source.call = ask(id, source.totals.request(known));
        started.add(source.call);
      }
    }
    await(started, WAIT_MILLIS_MAX);
    return sources.entrySet().stream()
        .map(entry -> take(entry.getKey(), entry.getValue()))
        .toList();
  }

  private CompletableFuture<SampleNodeResponse> ask(NodeId id, SampleNodeRequest request) {
    return id.equals(replica.self())
        ? CompletableFuture.completedFuture(own.sample(request))
        : node.peers()
            .call(
                id, request, SampleNodeResponse.class, CALL_MILLIS_MAX, BrokerErrors::unavailable);
  }

  private NodeRates take(NodeId id, Source source) {
    CompletableFuture<SampleNodeResponse> call = source.call;
    if (call == null || !call.isDone()) {
      return source.totals.late();
    }
    source.call = null;
    if (call.isCompletedExceptionally()) {

      return source.totals.failed();
    }
    SampleNodeResponse response = call.join();
    if (response.getNodeId() != id.value()
        || !response.getClusterId().equals(replica.placement().clusterId())) {
      return source.totals.failed(); // Another node has taken its address.
    }
    response.getPartitionsList().forEach(reports::offer);
    response.getGroupsList().forEach(reports::offer);
    response.getQueuesList().forEach(reports::offer);
    return source.totals.responded(response);
  }
}
