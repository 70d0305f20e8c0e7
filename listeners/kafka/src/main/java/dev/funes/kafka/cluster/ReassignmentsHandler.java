package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.broker.Topology;
import dev.funes.cluster.PartitionId;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;

/** Handles ListPartitionReassignments. A partition moves when the replicas of its Raft group do. */
final class ReassignmentsHandler {
  private final Broker broker;

  ReassignmentsHandler(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<ListPartitionReassignmentsResponseData> handle(
      KafkaRequest request, ListPartitionReassignmentsRequestData data) {
    return broker
        .authorizer()
        .require(request.context(), Operation.DESCRIBE, Resource.CLUSTER)
        .thenCompose(_ -> broker.topology().describeTopics(request.context(), List.of()))
        .thenApply(known -> response(known, data));
  }

  static ListPartitionReassignmentsResponseData response(
      Topology topology, ListPartitionReassignmentsRequestData data) {
    ListPartitionReassignmentsResponseData response =
        new ListPartitionReassignmentsResponseData().setErrorMessage(null);
    PartitionSelection.of(
            topology.view(),
            data.topics(),
            ListPartitionReassignmentsTopics::name,
            ListPartitionReassignmentsTopics::partitionIndexes)
        .forEach((name, partitions) -> {
          OngoingTopicReassignment topic = new OngoingTopicReassignment().setName(name);
          for (PartitionId partition : partitions) {
            Topology.Replicas replicas = topology.replicasOf(partition);
            if (!replicas.adding().isEmpty() || !replicas.removing().isEmpty()) {
              topic
                  .partitions()
                  .add(
                      new OngoingPartitionReassignment()
                          .setPartitionIndex(partition.partition())
                          .setReplicas(BrokerMapping.ids(replicas.all()))
                          .setAddingReplicas(BrokerMapping.ids(replicas.adding()))
                          .setRemovingReplicas(BrokerMapping.ids(replicas.removing())));
            }
          }
          if (!topic.partitions().isEmpty()) {
            response.topics().add(topic);
          }
        });
    return response;
  }
}
