package dev.funes.broker.activity;

import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.traffic.Traffic;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.proto.v1.TrafficTotals;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Responds to {@code SampleNode}. It reads only memory, except for a few batch headers of
 * partitions with gaps. Thread-safe.
 */
final class OwnSamples {
  private record Changed(TrafficTotals totals, long uptimeNanos) {}

  private final Replica replica;
  private final Traffic traffic;
  private final NodeLoad load;
  private final long runId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  private final long startNanos = System.nanoTime();
  private volatile List<CoordinatedGroups> groups = List.of();
  private volatile List<QueueWindows> queues = List.of();

  // Guarded by this.
  private final SequencedMap<Long, Changed> topicTraffic = new LinkedHashMap<>(); // Oldest first.
  private final DeletedTopicSweep sweep = new DeletedTopicSweep();
  private final Map<RaftGroupId, ReplicaSamples> partitions = new HashMap<>();

  OwnSamples(Replica replica, Traffic traffic, NodeLoad load) {
    this.replica = replica;
    this.traffic = traffic;
    this.load = load;
  }

  /** Sets the consumer groups that the next responses report. */
  void publish(List<CoordinatedGroups> coordinated) {
    groups = coordinated;
  }

  /** Sets the queues that the next responses report. */
  void publishQueues(List<QueueWindows> led) {
    queues = led;
  }

  synchronized SampleNodeResponse sample(SampleNodeRequest request) {
    SampleNodeResponse.Builder response =
        SampleNodeResponse.newBuilder()
            .setNodeId(replica.self().value())
            .setClusterId(replica.placement().clusterId())
            .setRunId(runId)
            .setUptimeNanos(System.nanoTime() - startNanos)
            .setConnections(load.connections())
            .setTraffic(traffic.totals())
            .addAllProduceLatencies(traffic.produceLatencies().counts());
    addTopicTraffic(response, request.getRunId() == runId ? request.getUptimeNanos() : -1);
    partitions.keySet().removeIf(id -> replica.dataGroup(id) == null);
    int led = replica.metadata().leads() ? 1 : 0;
    for (DataGroup group : replica.dataGroups()) {
      if (group.leads()) {
        led++;
        addLed(response, group, request);
      }
    }
    return response.setLedRaftGroups(led).build();
  }

  /** The consumer groups that this node coordinates. */
  List<GroupSample> coordinatedGroups() {
    return groups.stream().flatMap(each -> each.samples().stream()).toList();
  }

  private void addTopicTraffic(SampleNodeResponse.Builder response, long knownNanos) {
    traffic
        .takeChangedTotals()
        .forEach((id, totals) ->
            topicTraffic.putLast(id, new Changed(totals, response.getUptimeNanos())));
    sweep.run(topicTraffic.keySet(), replica.view());
    for (Map.Entry<Long, Changed> each : topicTraffic.reversed().entrySet()) {
      if (each.getValue().uptimeNanos <= knownNanos) {
        break;
      }
      response.putTopicTraffic(each.getKey(), each.getValue().totals);
    }
  }

  private void addLed(
      SampleNodeResponse.Builder response, DataGroup group, SampleNodeRequest known) {
    int id = group.id().value();
    response.setLedPartitions(
        response.getLedPartitions() + replica.view().partitionCount(group.id()));
    // Removed meanwhile, so that a failure loses no changes.
    ReplicaSamples samples =
        Objects.requireNonNullElseGet(partitions.remove(group.id()), ReplicaSamples::new);
    response.addPartitions(samples.sample(group, known));
    partitions.put(group.id(), samples);
    queues.stream()
        .filter(each -> each.raftGroup() == id)
        .forEach(each -> response.addQueues(each.report(known)));
    groups.stream()
        .filter(each -> each.raftGroup() == id)
        .forEach(each -> response.addGroups(each.report(known)));
  }
}
