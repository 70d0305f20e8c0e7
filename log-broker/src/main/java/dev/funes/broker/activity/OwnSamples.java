package dev.funes.broker.activity;

import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.routing.RecordCounts;
import dev.funes.broker.traffic.Traffic;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.QueuesSample;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.proto.v1.SparsePartition;
import dev.funes.proto.v1.TopicSample;
import dev.funes.proto.v1.TrafficTotals;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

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
  private volatile List<GroupsSample> groups = List.of();
  private volatile List<QueuesSample> queues = List.of();

  // Guarded by this.
  private final Map<Long, Changed> topicTraffic = new HashMap<>();
  private final Map<RaftGroupId, PartitionsSample> partitions = new HashMap<>();
  private Map<RaftGroupId, Long> partitionCounts = Map.of();
  private long countedVersion = -1;

  OwnSamples(Replica replica, Traffic traffic, NodeLoad load) {
    this.replica = replica;
    this.traffic = traffic;
    this.load = load;
  }

  /** Sets the consumer groups that the next responses report. */
  void publish(List<GroupsSample> coordinated) {
    groups = coordinated;
  }

  /** Sets the queues that the next responses report. */
  void publishQueues(List<QueuesSample> led) {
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
    int led = replica.metadata().leads() ? 1 : 0;
    for (DataGroup group : replica.dataGroups()) {
      if (group.leads()) {
        led++;
        addLed(response, group, request);
      }
    }
    return response.setLedRaftGroups(led).build();
  }

  /** The partitions of all replicas on this node, led or not. */
  synchronized List<PartitionsSample> localPartitions() {
    partitions.keySet().removeIf(id -> replica.dataGroup(id) == null);
    return replica.dataGroups().stream().map(this::partitions).toList();
  }

  private void addTopicTraffic(SampleNodeResponse.Builder response, long knownNanos) {
    Map<Long, TrafficTotals> current = traffic.topicTotals();
    topicTraffic.keySet().retainAll(current.keySet());
    current.forEach(
        (id, totals) -> {
          Changed last = topicTraffic.get(id);
          if (last == null || !last.totals.equals(totals)) {
            last = new Changed(totals, response.getUptimeNanos());
            topicTraffic.put(id, last);
          }
          if (last.uptimeNanos > knownNanos) {
            response.putTopicTraffic(id, totals);
          }
        });
  }

  private void addLed(
      SampleNodeResponse.Builder response, DataGroup group, SampleNodeRequest known) {
    int id = group.id().value();
    response.setLedPartitions(response.getLedPartitions() + partitionCount(group.id()));
    PartitionsSample sample = partitions(group);
    if (known.getAppliedIndexesOrDefault(id, Long.MIN_VALUE) == sample.getAppliedIndex()) {
      response
          .addPartitionsBuilder()
          .setRaftGroup(id)
          .setAppliedIndex(sample.getAppliedIndex())
          .setUnchanged(true);
    } else {
      response.addPartitions(sample);
    }
    queues.stream().filter(each -> each.getRaftGroup() == id).forEach(response::addQueues);
    for (GroupsSample each : groups) {
      if (each.getRaftGroup() == id) {
        response.addGroups(
            known.getGroupVersionsOrDefault(id, 0) == each.getVersion()
                ? each.toBuilder().clearGroups().setUnchanged(true).build()
                : each);
      }
    }
  }

  private int partitionCount(RaftGroupId id) {
    ClusterView view = replica.view();
    if (view.version() != countedVersion) {
      countedVersion = view.version();
      partitionCounts =
          view.topics().stream()
              .flatMap(Topic::partitions)
              .collect(Collectors.groupingBy(view.placement()::raftGroupOf, Collectors.counting()));
    }
    return partitionCounts.getOrDefault(id, 0L).intValue();
  }

  /** Only a Raft entry changes a partition, so a sample is valid until the applied index moves. */
  private PartitionsSample partitions(DataGroup group) {
    long index = group.status().appliedIndex();
    PartitionsSample cached = partitions.get(group.id());
    if (cached != null && cached.getAppliedIndex() == index) {
      return cached;
    }
    Map<Long, TopicSample.Builder> topics = new HashMap<>();
    group.groupState().partitions().all().stream()
        .sorted(Comparator.comparingInt(each -> each.id().partition()))
        .forEach(each -> add(topics, group, each.id(), each.log()));
    PartitionsSample.Builder sample =
        PartitionsSample.newBuilder().setRaftGroup(group.id().value()).setAppliedIndex(index);
    topics.forEach((topicId, topic) -> sample.putTopics(topicId, topic.build()));
    PartitionsSample built = sample.build();
    partitions.put(group.id(), built);
    return built;
  }

  private static void add(
      Map<Long, TopicSample.Builder> topics, DataGroup group, PartitionId id, PartitionLog log) {
    long start = log.logStartOffset(); // First, so that it cannot exceed the end offset.
    long stable = log.stableOffset();
    long end = log.endOffset();
    if (end > 0) {
      TopicSample.Builder topic =
          topics.computeIfAbsent(id.topicId(), _ -> TopicSample.newBuilder());
      topic.addPartitions(id.partition()).addStartOffsets(start).addEndOffsets(end);
      long bytes = log.sizeBytes();
      long remoteBytes = log.remoteBytes();
      topic.addPartitionBytes(bytes).setSizeBytes(topic.getSizeBytes() + bytes);
      topic
          .addPartitionRemoteBytes(remoteBytes)
          .setRemoteBytes(topic.getRemoteBytes() + remoteBytes);
      long records = RecordCounts.stored(log, start, end);
      if (records < end - start || group.hasMarkers(id)) {
        topic.putSparse(
            id.partition(),
            SparsePartition.newBuilder().setStableOffset(stable).setStoredRecords(records).build());
      }
    }
  }
}
