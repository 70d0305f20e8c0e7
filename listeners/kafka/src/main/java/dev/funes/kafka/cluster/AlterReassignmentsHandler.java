package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Rejects AlterPartitionReassignments, because a partition has the replicas of its Raft group. The
 * API is served so that an operator learns which commands move partitions.
 */
final class AlterReassignmentsHandler {
  private static final String MESSAGE =
      "partitions move between Raft groups; use 'funes topic move' or"
          + " 'funes cluster balance --partitions'";

  private final Broker broker;

  AlterReassignmentsHandler(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<AlterPartitionReassignmentsResponseData> handle(
      KafkaRequest request, AlterPartitionReassignmentsRequestData data) {
    return broker
        .authorizer()
        .require(request.context(), Operation.ALTER, Resource.CLUSTER)
        .thenApply(_ ->
            new AlterPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setAllowReplicationFactorChange(data.allowReplicationFactorChange())
                .setResponses(
                    data.topics().stream().map(AlterReassignmentsHandler::reject).toList()));
  }

  private static ReassignableTopicResponse reject(ReassignableTopic topic) {
    return new ReassignableTopicResponse()
        .setName(topic.name())
        .setPartitions(topic.partitions().stream().map(AlterReassignmentsHandler::reject).toList());
  }

  private static ReassignablePartitionResponse reject(ReassignablePartition partition) {
    return new ReassignablePartitionResponse()
        .setPartitionIndex(partition.partitionIndex())
        .setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
        .setErrorMessage(MESSAGE);
  }
}
