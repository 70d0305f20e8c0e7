package dev.funes.broker.topic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.routing.LeaderTracker;
import dev.funes.broker.routing.NodeAddresses;
import dev.funes.broker.routing.RecordCounts;
import dev.funes.broker.schema.RecordPart;
import dev.funes.broker.schema.StoredSemantics;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.Partition;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Describes a topic and its partitions. */
final class TopicDescriptions {
  /** Descriptions are used interactively, so missing offsets are better than a longer wait. */
  private static final int RESPONSE_MILLIS_MAX = 1_000;

  private final Replica replica;
  private final LeaderTracker leaders;
  private final QueueLookup queues;

  TopicDescriptions(Replica replica, LeaderTracker leaders, QueueLookup queues) {
    this.queues = queues;
    this.replica = replica;
    this.leaders = leaders;
  }

  /** Describes the topic from local state. Partitions without a local replica have no offsets. */
  DescribeTopicResponse of(Topic topic, DescribeTopicRequest request) {
    DescribeTopicResponse.Builder response =
        DescribeTopicResponse.newBuilder().setTopic(TopicSettingsMapping.toProto(topic));
    response.setDeduplication(DeduplicationMapping.toProto(queues.deduplication(topic)));
    var semantics = new StoredSemantics(replica.metadata().catalog());
    semantics
        .impliedSubject(topic, RecordPart.KEY)
        .ifPresent(response.getTopicBuilder()::setKeySubject);
    semantics
        .impliedSubject(topic, RecordPart.VALUE)
        .ifPresent(response.getTopicBuilder()::setValueSubject);
    Stream<PartitionId> wanted =
        request.getPartitionsMax() == 0
            ? topic.partitions()
            : topic
                .partitions()
                .skip(Integer.toUnsignedLong(request.getFirstPartition()))
                .limit(Integer.toUnsignedLong(request.getPartitionsMax()));
    wanted.map(this::partition).forEach(response::addPartitions);
    return response.build();
  }

  /** Fills in the missing offsets from the partition leaders. Never fails. */
  CompletableFuture<DescribeTopicResponse> complete(
      DescribeTopicResponse own, DescribeTopicRequest request, PeerClient peers) {
    List<CompletableFuture<DescribeTopicResponse>> replies =
        own.getPartitionsList().stream()
            .filter(partition -> !partition.hasEndOffset() && partition.hasLeader())
            .map(partition -> new NodeId(partition.getLeader().getNodeId()))
            .filter(node -> !leaders.isSelf(node))
            .distinct()
            .map(node -> ask(node, request.toBuilder().setLocal(true).build(), peers))
            .toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          DescribeTopicResponse.Builder merged = own.toBuilder();
          replies.forEach(reply -> fill(merged, reply.join()));
          return merged.build();
        });
  }

  /** Returns another node's local description, or an empty one if the call fails. */
  private static CompletableFuture<DescribeTopicResponse> ask(
      NodeId node, DescribeTopicRequest request, PeerClient peers) {
    return peers
        .call(
            node,
            request,
            DescribeTopicResponse.class,
            RESPONSE_MILLIS_MAX,
            BrokerErrors::unavailable)
        .exceptionally(_ -> DescribeTopicResponse.getDefaultInstance());
  }

  static void fill(DescribeTopicResponse.Builder merged, DescribeTopicResponse reply) {
    if (reply.getTopic().getTopicId() != merged.getTopic().getTopicId()) {
      return; // The call failed, or the topic was re-created.
    }
    int first = merged.getPartitionsCount() == 0 ? 0 : merged.getPartitions(0).getPartition();
    for (Partition there : reply.getPartitionsList()) {
      int index = there.getPartition() - first;
      if (index < 0 || index >= merged.getPartitionsCount()) {
        continue; // It was not requested, or this node has not applied the added partitions yet.
      }
      Partition here = merged.getPartitions(index);
      if (!here.hasEndOffset() && there.hasEndOffset()) {
        Partition.Builder filled =
            here.toBuilder()
                .setLogStartOffset(there.getLogStartOffset())
                .setEndOffset(there.getEndOffset())
                .setSizeBytes(there.getSizeBytes())
                .setRemoteBytes(there.getRemoteBytes())
                .setCompacted(there.getCompacted());
        if (there.hasLocalStartOffset()) {
          filled.setLocalStartOffset(there.getLocalStartOffset());
        }
        if (there.hasRecordCount()) {
          filled.setRecordCount(there.getRecordCount());
        }
        merged.setPartitions(index, filled);
      }
    }
  }

  private Partition partition(PartitionId id) {
    RaftGroupId group = replica.placement().raftGroupOf(id);
    Partition.Builder partition =
        Partition.newBuilder().setPartition(id.partition()).setRaftGroup(group.value());
    NodeAddress leader = NodeAddresses.of(replica.placement(), leaders.of(group));
    if (leader != null) {
      partition.setLeader(leader);
    }
    for (NodeId node : replica.placement().replicas(group)) {
      NodeAddress address = NodeAddresses.of(replica.placement(), node);
      if (address != null) {
        partition.addReplicas(address);
      }
    }
    PartitionLog log = replica.log(id);
    if (log != null) {
      long start = log.logStartOffset();
      long end = log.endOffset();
      partition.setLogStartOffset(start).setEndOffset(end).setSizeBytes(log.sizeBytes());
      long localStart = log.localStartOffset();
      if (localStart > start && !log.tier().isEmpty()) {
        partition.setLocalStartOffset(localStart).setRemoteBytes(log.remoteBytes());
      }
      long records = RecordCounts.stored(log, start, end);
      if (records < end - start) {
        partition.setRecordCount(records).setCompacted(log.lastGeneration() > 0);
      }
    }
    return partition.build();
  }
}
