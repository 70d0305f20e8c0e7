package dev.funes.kafka.topic;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.proto.v1.DeleteTopicRequest;
import dev.funes.proto.v1.ListTopicsRequest;
import dev.funes.proto.v1.PartitionTrim;
import dev.funes.proto.v1.TrimPosition;
import dev.funes.proto.v1.TrimTopicRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/** Handles DeleteTopics and DeleteRecords. */
final class TopicDeletionHandlers {
  private final Broker broker;

  private record Trim(String topic, DeleteRecordsPartition partition) {
    DeleteRecordsPartitionResult result() {
      return new DeleteRecordsPartitionResult().setPartitionIndex(partition.partitionIndex());
    }
  }

  TopicDeletionHandlers(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<DeleteTopicsResponseData> deleteTopics(
      KafkaRequest request, DeleteTopicsRequestData data) {
    List<DeleteTopicState> topics = new ArrayList<>(data.topics());
    data.topicNames().forEach(name -> topics.add(new DeleteTopicState().setName(name)));
    return TopicItemCalls.each(
            topics,
            topic -> topic,
            topic -> delete(request.context(), topic),
            (topic, error) ->
                new DeletableTopicResult()
                    .setName(topic.name())
                    .setTopicId(topic.topicId())
                    .setErrorCode(deletionError(topic, error.error()).code())
                    .setErrorMessage(error.message()))
        .thenApply(results ->
            new DeleteTopicsResponseData()
                .setResponses(new DeletableTopicResultCollection(results.iterator())));
  }

  CompletableFuture<DeleteRecordsResponseData> deleteRecords(
      KafkaRequest request, DeleteRecordsRequestData data) {
    List<Trim> trims = new ArrayList<>();
    for (DeleteRecordsTopic topic : data.topics()) {
      topic.partitions().forEach(partition -> trims.add(new Trim(topic.name(), partition)));
    }
    return TopicItemCalls.each(
            trims,
            trim -> List.of(trim.topic(), trim.partition().partitionIndex()),
            trim ->
                trim(request.context(), trim)
                    .thenApply(
                        start -> Map.entry(trim.topic(), trim.result().setLowWatermark(start))),
            (trim, error) ->
                Map.entry(
                    trim.topic(),
                    trim.result()
                        .setLowWatermark(-1)
                        .setErrorCode(trimError(error.error()).code())))
        .thenApply(results -> {
          DeleteRecordsResponseData response = new DeleteRecordsResponseData();
          for (var result : results) {
            if (response.topics().find(result.getKey()) == null) {
              response.topics().add(new DeleteRecordsTopicResult().setName(result.getKey()));
            }
            response.topics().find(result.getKey()).partitions().add(result.getValue());
          }
          return response;
        });
  }

  private CompletableFuture<DeletableTopicResult> delete(
      RequestContext context, DeleteTopicState topic) {
    if ((topic.name() == null) == topic.topicId().equals(Uuid.ZERO_UUID)) {
      throw Errors.INVALID_REQUEST.exception("give either a topic name or a topic id");
    }
    CompletableFuture<DeleteTopicRequest> request =
        topic.name() != null
            ? CompletableFuture.completedFuture(
                DeleteTopicRequest.newBuilder().setName(topic.name()).build())
            : broker
                .topics()
                .list(context, ListTopicsRequest.getDefaultInstance())
                .thenApply(_ -> byId(context, topic.topicId()));
    return request.thenCompose(delete ->
        broker
            .topics()
            .delete(context, delete)
            .thenApply(_ ->
                new DeletableTopicResult().setName(delete.getName()).setTopicId(topic.topicId())));
  }

  /** Call it after a read barrier. Ids can be guessed, so a hidden topic counts as missing. */
  private DeleteTopicRequest byId(RequestContext context, Uuid uuid) {
    ClusterView view = broker.view();
    Topic topic = view.topic(new TopicUuids(view.placement().clusterId()).topicId(uuid).orElse(0));
    if (topic == null || !allows(context, Operation.DESCRIBE, topic)) {
      throw Errors.UNKNOWN_TOPIC_ID.exception("no topic has the id " + uuid);
    }
    return DeleteTopicRequest.newBuilder()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .build();
  }

  /** Returns the new log start offset. */
  private CompletableFuture<Long> trim(RequestContext context, Trim trim) {
    Topic topic = broker.view().topic(trim.topic());
    if (topic != null
        && allows(context, Operation.DELETE, topic)
        && "compact".equals(topic.configs().get(TopicConfig.CLEANUP_POLICY.key()))) {
      throw Errors.POLICY_VIOLATION.exception();
    }
    long offset = trim.partition().offset();
    TrimPosition.Builder before =
        offset == DeleteRecordsRequest.HIGH_WATERMARK
            ? TrimPosition.newBuilder().setEnd(true)
            : TrimPosition.newBuilder().setOffset(offset);
    TrimTopicRequest request =
        TrimTopicRequest.newBuilder()
            .setName(trim.topic())
            .addPartitions(
                PartitionTrim.newBuilder()
                    .setPartition(trim.partition().partitionIndex())
                    .setBefore(before))
            .build();
    return broker
        .topics()
        .trim(context.withoutForwarding(), request)
        .thenApply(response -> response.getPartitions(0).getLogStartOffset());
  }

  private boolean allows(RequestContext context, Operation operation, Topic topic) {
    return broker.authorizer().allows(context, operation, Resource.topic(topic.name()));
  }

  private static Errors deletionError(DeleteTopicState topic, Errors error) {
    return switch (error) {
      case INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION ->
          topic.name() == null ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
      default -> error;
    };
  }

  private static Errors trimError(Errors error) {
    return switch (error) {
      case NOT_CONTROLLER -> Errors.NOT_LEADER_OR_FOLLOWER;
      case INVALID_TOPIC_EXCEPTION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
      default -> error;
    };
  }
}
