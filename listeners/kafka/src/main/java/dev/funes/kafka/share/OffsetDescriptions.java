package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.ShareGroup;
import dev.funes.broker.share.ShareQueues;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles DescribeShareGroupOffsets. */
final class OffsetDescriptions {
  private static final int NONE = -1;

  private final Broker broker;
  private final ShareGroups groups;
  private final GroupQueues queues;

  OffsetDescriptions(Broker broker, ShareGroups groups, GroupQueues queues) {
    this.broker = broker;
    this.groups = groups;
    this.queues = queues;
  }

  CompletableFuture<DescribeShareGroupOffsetsResponseData> describe(
      KafkaRequest request, DescribeShareGroupOffsetsRequestData data) {
    return ItemCalls.inOrder(
            data.groups(),
            group -> describe(request.context(), group),
            (group, failure) -> {
              ApiError error = ShareErrors.ofGroup(failure);
              return new DescribeShareGroupOffsetsResponseGroup()
                  .setGroupId(group.groupId())
                  .setErrorCode(error.error().code())
                  .setErrorMessage(error.message());
            })
        .thenApply(all -> new DescribeShareGroupOffsetsResponseData().setGroups(all));
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
      RequestContext context, DescribeShareGroupOffsetsRequestGroup asked) {
    String id = asked.groupId();
    return groups
        .coordinate(context, Operation.DESCRIBE, id)
        .thenCompose(_ -> groups.store().current(id))
        .thenCompose(group ->
            ItemCalls.inOrder(
                asked.topics() == null ? allTopics(context, group) : asked.topics(),
                topic -> describe(context, group, topic),
                (topic, failure) -> withoutOffsets(topic, ShareErrors.ofGroup(failure))))
        .thenApply(topics -> {
          topics.stream()
              .flatMap(topic -> topic.partitions().stream())
              .forEach(partition -> ShareErrors.throwIfTransient(partition.errorCode()));
          return new DescribeShareGroupOffsetsResponseGroup().setGroupId(id).setTopics(topics);
        });
  }

  private List<DescribeShareGroupOffsetsRequestTopic> allTopics(
      RequestContext context, ShareGroup group) {
    List<DescribeShareGroupOffsetsRequestTopic> all = new ArrayList<>();
    for (Queue queue : group.exists() ? queues.all(group.id()) : List.<Queue>of()) {
      Topic topic = broker.view().topic(queue.getTopicId());
      if (topic != null
          && broker
              .authorizer()
              .allows(context, Operation.DESCRIBE, Resource.topic(topic.name()))) {
        all.add(
            new DescribeShareGroupOffsetsRequestTopic()
                .setTopicName(topic.name())
                .setPartitions(topic.partitions().map(PartitionId::partition).toList()));
      }
    }
    return all;
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseTopic> describe(
      RequestContext context, ShareGroup group, DescribeShareGroupOffsetsRequestTopic asked) {
    return broker
        .authorizer()
        .require(context, Operation.DESCRIBE, Resource.topic(asked.topicName()))
        .thenCompose(_ -> {
          Topic topic = broker.view().topic(asked.topicName());
          if (topic == null || !group.exists()) {
            return CompletableFuture.completedFuture(withoutOffsets(asked, ApiError.NONE));
          }
          return queues
              .find(context, Operation.DESCRIBE, group.id(), topic)
              .thenCompose(queue -> partitions(context, group.id(), queue))
              .thenApply(partitions -> described(asked, topic, partitions));
        });
  }

  /** As in Kafka, a group has no start offset in a partition that has never had a record. */
  private CompletableFuture<List<QueuePartition>> partitions(
      RequestContext context, String group, Optional<Queue> queue) {
    return queue.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : broker
            .queues()
            .describe(
                ShareQueues.authorized(context),
                DescribeQueueRequest.newBuilder().setName(queue.orElseThrow().getName()).build())
            .thenApply(response ->
                response.getPartitionsList().stream()
                    .filter(each ->
                        !isUnused(each) || GroupQueues.hasExplicitStart(group, queue.orElseThrow()))
                    .toList());
  }

  private static boolean isUnused(QueuePartition partition) {
    return partition.hasFigures()
        && partition.getStartOffset() == 0
        && lag(partition.getFigures()) == 0;
  }

  private static long lag(QueueFigures figures) {
    return figures.getReady() + figures.getLeased() + figures.getDelayed();
  }

  private DescribeShareGroupOffsetsResponseTopic described(
      DescribeShareGroupOffsetsRequestTopic asked, Topic topic, List<QueuePartition> partitions) {
    Map<Integer, QueuePartition> states =
        partitions.stream().collect(Collectors.toMap(QueuePartition::getPartition, each -> each));
    DescribeShareGroupOffsetsResponseTopic described =
        withoutOffsets(asked, ApiError.NONE)
            .setTopicId(new TopicUuids(broker.view().placement().clusterId()).of(topic.topicId()));
    for (var partition : described.partitions()) {
      QueuePartition state = states.get(partition.partitionIndex());
      if (state != null && state.hasFigures()) {
        partition.setStartOffset(state.getStartOffset()).setLag(lag(state.getFigures()));
      } else if (state != null) {
        partition.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
      }
    }
    return described;
  }

  private static DescribeShareGroupOffsetsResponseTopic withoutOffsets(
      DescribeShareGroupOffsetsRequestTopic asked, ApiError error) {
    return new DescribeShareGroupOffsetsResponseTopic()
        .setTopicName(asked.topicName())
        .setPartitions(
            asked.partitions().stream()
                .map(index ->
                    new DescribeShareGroupOffsetsResponsePartition()
                        .setPartitionIndex(index)
                        .setStartOffset(NONE)
                        .setLeaderEpoch(NONE)
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message()))
                .toList());
  }
}
