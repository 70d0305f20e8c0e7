package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.ShareQueues;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.RewindQueueRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles AlterShareGroupOffsets and DeleteShareGroupOffsets. */
final class OffsetChanges {
  private final Broker broker;
  private final ShareGroups groups;
  private final GroupQueues queues;
  private final ShareGroupMembers members;

  OffsetChanges(Broker broker, ShareGroups groups, GroupQueues queues, ShareGroupMembers members) {
    this.broker = broker;
    this.groups = groups;
    this.queues = queues;
    this.members = members;
  }

  CompletableFuture<AlterShareGroupOffsetsResponseData> alter(
      KafkaRequest request, AlterShareGroupOffsetsRequestData data) {
    RequestContext context = request.context();
    String group = data.groupId();
    AlterShareGroupOffsetsResponseData response = new AlterShareGroupOffsetsResponseData();
    CompletableFuture<?> done =
        groups
            .coordinate(context, Operation.READ, group)
            .thenRun(() -> members.requireEmpty(group))
            .thenCompose(_ -> groups.store().create(context, group));
    for (var topic : data.topics()) {
      done =
          done.thenCompose(_ -> alter(context, group, topic)).thenAccept(response.responses()::add);
    }
    return done.handle((_, failure) -> {
      if (failure == null) {
        return response;
      }
      ApiError error = ShareErrors.ofGroup(failure);
      return new AlterShareGroupOffsetsResponseData()
          .setErrorCode(error.error().code())
          .setErrorMessage(error.message());
    });
  }

  CompletableFuture<DeleteShareGroupOffsetsResponseData> delete(
      KafkaRequest request, DeleteShareGroupOffsetsRequestData data) {
    RequestContext context = request.context();
    String group = data.groupId();
    return groups
        .coordinate(context, Operation.DELETE, group)
        .thenCompose(_ -> groups.require(group))
        .thenRun(() -> members.requireEmpty(group))
        .thenCompose(_ ->
            ItemCalls.inOrder(
                data.topics().stream().map(topic -> topic.topicName()).distinct().toList(),
                name -> delete(context, group, name),
                (name, failure) -> {
                  ApiError error = ShareErrors.ofGroup(failure);
                  return new DeleteShareGroupOffsetsResponseTopic()
                      .setTopicName(name)
                      .setErrorCode(error.error().code())
                      .setErrorMessage(error.message());
                }))
        .thenApply(topics -> new DeleteShareGroupOffsetsResponseData().setResponses(topics))
        .exceptionally(failure -> {
          ApiError error = ShareErrors.ofGroup(failure);
          return new DeleteShareGroupOffsetsResponseData()
              .setErrorCode(error.error().code())
              .setErrorMessage(error.message());
        });
  }

  private CompletableFuture<AlterShareGroupOffsetsResponseTopic> alter(
      RequestContext context, String group, AlterShareGroupOffsetsRequestTopic asked) {
    CompletableFuture<Topic> topic = readable(context, asked.topicName());
    AlterShareGroupOffsetsResponseTopic result =
        new AlterShareGroupOffsetsResponseTopic().setTopicName(asked.topicName());
    return ItemCalls.distinct(
            asked.partitions(),
            partition -> partition.partitionIndex(),
            partition ->
                topic
                    .thenCompose(found -> seek(context, group, found, partition))
                    .thenApply(_ -> result(partition, ApiError.NONE)),
            (partition, failure) -> result(partition, ShareErrors.ofGroup(failure)))
        .thenApply(partitions -> {
          partitions.forEach(partition -> ShareErrors.throwIfTransient(partition.errorCode()));
          if (topic.state() == Future.State.SUCCESS) {
            result.setTopicId(uuid(topic.resultNow()));
          }
          return result.setPartitions(partitions);
        });
  }

  private CompletableFuture<RewindQueueResponse> seek(
      RequestContext context,
      String group,
      Topic topic,
      AlterShareGroupOffsetsRequestPartition to) {
    int partition = to.partitionIndex();
    if (!topic.hasPartition(partition)) {
      throw new BrokerException(
          dev.funes.broker.BrokerErrors.unknownPartition(
              topic.name(), partition, topic.partitionCount()));
    }
    if (to.startOffset() < 0) {
      throw Errors.INVALID_REQUEST.exception("StartOffset must not be negative");
    }
    RewindQueueRequest.Builder request = RewindQueueRequest.newBuilder().setSkip(true);
    request.getPositionBuilder().setPartition(partition).setOffset(to.startOffset());
    return groups.audited(
        context,
        "AlterShareGroupOffsets",
        Operation.READ,
        group,
        "topic %s, partition %d, offset %d".formatted(topic.name(), partition, to.startOffset()),
        queues
            .findOrCreate(context, group, topic)
            .thenCompose(queue ->
                to.startOffset() == 0
                    ? queues.markExplicitStart(context, group, queue)
                    : CompletableFuture.completedFuture(queue))
            .thenCompose(queue ->
                broker
                    .queues()
                    .rewind(
                        ShareQueues.authorized(context),
                        request.setQueue(queue.getName()).build())));
  }

  private CompletableFuture<DeleteShareGroupOffsetsResponseTopic> delete(
      RequestContext context, String group, String name) {
    return readable(context, name)
        .thenCompose(topic ->
            queues
                .find(context, Operation.DESCRIBE, group, topic)
                .thenCompose(queue ->
                    groups.audited(
                        context,
                        "DeleteShareGroupOffsets",
                        Operation.DELETE,
                        group,
                        "topic " + name,
                        deleteQueue(context, requireOwned(group, queue))))
                .thenApply(_ ->
                    new DeleteShareGroupOffsetsResponseTopic()
                        .setTopicName(name)
                        .setTopicId(uuid(topic))));
  }

  private CompletableFuture<?> deleteQueue(RequestContext context, Queue queue) {
    return queues.requireForwarded(context, queue).thenCompose(_ -> queues.delete(context, queue));
  }

  private static Queue requireOwned(String group, Optional<Queue> found) {
    Queue queue =
        found.orElseThrow(() ->
            Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                "the share group has no offsets for the topic"));
    if (!ShareQueues.owns(group, queue)) {
      throw Errors.INVALID_REQUEST.exception(
          "the share group did not create queue %s; delete it with 'funes queue delete'"
              .formatted(queue.getName()));
    }
    return queue;
  }

  private CompletableFuture<Topic> readable(RequestContext context, String name) {
    return broker
        .authorizer()
        .require(context, Operation.READ, Resource.topic(name))
        .thenApply(_ -> {
          Topic topic = broker.view().topic(name);
          if (topic == null) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("the topic does not exist");
          }
          return topic;
        });
  }

  private Uuid uuid(Topic topic) {
    return new TopicUuids(broker.view().placement().clusterId()).of(topic.topicId());
  }

  private static AlterShareGroupOffsetsResponsePartition result(
      AlterShareGroupOffsetsRequestPartition asked, ApiError error) {
    return new AlterShareGroupOffsetsResponsePartition()
        .setPartitionIndex(asked.partitionIndex())
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }
}
