package dev.funes.broker.activity;

import dev.funes.broker.traffic.LatencyCounter;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.NodeActivity;
import dev.funes.proto.v1.Rates;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.proto.v1.TrafficTotals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Turns the totals that one node reports into rates, by that node's own clock. So a late or lost
 * response neither drops nor repeats traffic. Only the sampling thread calls it.
 */
final class NodeTotals {
  /** Within this time after its start, a node's first totals are recent enough to be rates. */
  private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** After this many rounds without a response, a node is taken to be down and to serve nothing. */
  private static final int SILENT_ROUNDS_MAX = 2;

  private final int nodeId;
  private final DeletedTopicSweep sweep = new DeletedTopicSweep();
  private final Map<Long, TrafficTotals> topics = new HashMap<>();
  private SampleNodeResponse last = SampleNodeResponse.getDefaultInstance();
  private int silentRounds;

  NodeTotals(int nodeId) {
    this.nodeId = nodeId;
  }

  /** Adds to a request which totals of the node are known. */
  SampleNodeRequest request(SampleNodeRequest common) {
    return common.toBuilder()
        .setRunId(last.getRunId())
        .setUptimeNanos(last.getUptimeNanos())
        .build();
  }

  NodeRates responded(SampleNodeResponse sample) {
    silentRounds = 0;

    boolean restarted = sample.getRunId() != last.getRunId();
    SampleNodeResponse before = restarted ? SampleNodeResponse.getDefaultInstance() : last;
    if (restarted) {
      topics.clear();
    }
    last =
        sample.toBuilder()
            .clearTopicTraffic()
            .clearPartitions()
            .clearGroups()
            .clearQueues()
            .build();
    long nanos = sample.getUptimeNanos() - before.getUptimeNanos();
    if (nanos <= 0 || (restarted && nanos > YOUNG_NANOS)) {
      topics.putAll(sample.getTopicTrafficMap());
      return NodeRates.unknown(reachable().build(), true);
    }
    double seconds = nanos / 1e9;
    Map<Long, Rates> rates = new HashMap<>();
    sample
        .getTopicTrafficMap()
        .forEach((id, totals) -> rates.put(id, rates(topics.put(id, totals), totals, seconds)));
    List<long[]> latencies =
        List.of(
            LatencyCounter.between(
                before.getProduceLatenciesList(), sample.getProduceLatenciesList()));
    NodeActivity.Builder node =
        reachable().setRates(rates(before.getTraffic(), sample.getTraffic(), seconds));
    double p99 = LatencyCounter.p99Millis(latencies);
    if (!Double.isNaN(p99)) {
      node.setProduceP99Millis(p99);
    }
    return new NodeRates(node.build(), rates, latencies, false);
  }

  /** The response has not arrived in time for this round. */
  NodeRates late() {

    if (silentRounds >= SILENT_ROUNDS_MAX) {
      return NodeRates.unknown(NodeActivity.newBuilder().setNodeId(nodeId).build(), false);
    }
    silentRounds++;
    return NodeRates.unknown(reachable().setReachable(last.getRunId() != 0).build(), true);
  }

  /** The call has failed. */
  NodeRates failed() {
    boolean wasServing = silentRounds < SILENT_ROUNDS_MAX;
    silentRounds = SILENT_ROUNDS_MAX;

    return NodeRates.unknown(NodeActivity.newBuilder().setNodeId(nodeId).build(), wasServing);
  }

  void removeDeletedTopics(ClusterView view) {
    sweep.run(topics.keySet(), view);
  }

  private NodeActivity.Builder reachable() {
    return NodeActivity.newBuilder()
        .setNodeId(nodeId)
        .setReachable(true)
        .setConnections(last.getConnections())
        .setLedRaftGroups(last.getLedRaftGroups())
        .setLedPartitions(last.getLedPartitions());
  }

  private static Rates rates(@Nullable TrafficTotals known, TrafficTotals now, double seconds) {
    TrafficTotals before = known == null ? TrafficTotals.getDefaultInstance() : known;
    return Rates.newBuilder()
        .setProducedRecords((now.getProducedRecords() - before.getProducedRecords()) / seconds)
        .setProducedBytes((now.getProducedBytes() - before.getProducedBytes()) / seconds)
        .setFetchedRecords((now.getFetchedRecords() - before.getFetchedRecords()) / seconds)
        .setFetchedBytes((now.getFetchedBytes() - before.getFetchedBytes()) / seconds)
        .setErrors((now.getErrors() - before.getErrors()) / seconds)
        .build();
  }
}
