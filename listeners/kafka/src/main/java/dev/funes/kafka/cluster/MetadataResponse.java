package dev.funes.kafka.cluster;

import dev.funes.broker.Topology;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.kafka.api.AuthorizedOperations;
import dev.funes.kafka.api.TopicUuids;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Builds one Metadata response. */
final class MetadataResponse {
  private final BrokerMapping brokers;
  private final Topology topology;
  private final TopicUuids uuids;
  private final AuthorizedOperations operations;
  private final boolean includeOperations;
  private final MetadataResponseData data = new MetadataResponseData();

  MetadataResponse(
      BrokerMapping brokers, MetadataRequestData request, AuthorizedOperations operations) {
    this.brokers = brokers;
    this.topology = brokers.topology();
    String clusterId = topology.view().placement().clusterId();
    this.uuids = new TopicUuids(clusterId);
    this.operations = operations;
    this.includeOperations = request.includeTopicAuthorizedOperations();
    data.setClusterId(clusterId)
        .setControllerId(topology.self().value())
        .setClusterAuthorizedOperations(
            operations.ofCluster(request.includeClusterAuthorizedOperations()));
    for (Node node : brokers.forMetadata()) {
      data.brokers()
          .add(
              new MetadataResponseBroker()
                  .setNodeId(node.id())
                  .setHost(node.host())
                  .setPort(node.port())
                  .setRack(node.rack()));
    }
  }

  MetadataResponseData data() {
    return data;
  }

  /** Adds a topic by name. If it is missing, {@code ifMissing} overrides the usual error. */
  void add(String name, @Nullable Errors ifMissing) {
    Topic topic = topology.view().topic(name);
    if (topic != null) {
      add(topic);
      return;
    }
    Errors error =
        ifMissing != null
            ? ifMissing
            : TopicName.problem(name) != null
                ? Errors.INVALID_TOPIC_EXCEPTION
                : unknown(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    data.topics().add(new MetadataResponseTopic().setName(name).setErrorCode(error.code()));
  }

  /**
   * Adds a topic by id. If it is missing, the response repeats the request's name: the Java
   * consumer sends an empty one, and stops refreshing its metadata for good if it gets null back.
   */
  void add(Uuid uuid, @Nullable String requestedName) {
    Topic topic = uuids.topic(topology.view(), uuid);
    if (topic != null) {
      add(topic);
    } else {
      data.topics()
          .add(
              new MetadataResponseTopic()
                  .setName(requestedName)
                  .setTopicId(uuid)
                  .setErrorCode(unknown(Errors.UNKNOWN_TOPIC_ID).code()));
    }
  }

  void add(Topic topic) {
    data.topics()
        .add(
            new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(uuids.of(topic.topicId()))
                .setTopicAuthorizedOperations(operations.ofTopic(topic.name(), includeOperations))
                .setPartitions(topic.partitions().map(this::partition).toList()));
  }

  /** A node that may be behind must not claim that a topic does not exist. */
  private Errors unknown(Errors ifCertain) {
    return topology.isViewCurrent() ? ifCertain : Errors.LEADER_NOT_AVAILABLE;
  }

  /** The leader epoch keeps its default, -1: readers never see truncation, so they need none. */
  private MetadataResponsePartition partition(PartitionId partition) {
    Topology.Replicas replicas = topology.replicasOf(partition);
    Node leader = brokers.find(replicas.leader());
    List<NodeId> all = replicas.all();
    return new MetadataResponsePartition()
        .setPartitionIndex(partition.partition())
        .setErrorCode((leader.isEmpty() ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE).code())
        .setLeaderId(leader.id())
        .setReplicaNodes(BrokerMapping.ids(all))
        .setIsrNodes(BrokerMapping.ids(replicas.inSync()))
        .setOfflineReplicas(
            BrokerMapping.ids(
                all.stream().filter(node -> !topology.reachable().containsKey(node)).toList()));
  }
}
