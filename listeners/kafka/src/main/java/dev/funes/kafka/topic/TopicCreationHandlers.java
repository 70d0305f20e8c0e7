package dev.funes.kafka.topic;

import dev.funes.broker.Broker;
import dev.funes.cluster.Placement;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.proto.v1.AddPartitionsRequest;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.Topic;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles CreateTopics and CreatePartitions. */
final class TopicCreationHandlers {
  private static final int DEFAULT = -1;

  private final Broker broker;
  private final int defaultPartitions;

  TopicCreationHandlers(Broker broker, int defaultPartitions) {
    this.broker = broker;
    this.defaultPartitions = defaultPartitions;
  }

  CompletableFuture<CreateTopicsResponseData> createTopics(
      KafkaRequest request, CreateTopicsRequestData data) {
    return TopicItemCalls.each(
            data.topics(),
            CreatableTopic::name,
            topic ->
                broker
                    .topics()
                    .create(request.context(), toRequest(topic, data.validateOnly()))
                    .thenApply(
                        response -> created(request, response.getTopic(), data.validateOnly())),
            (topic, error) ->
                new CreatableTopicResult()
                    .setName(topic.name())
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message()))
        .thenApply(
            results ->
                new CreateTopicsResponseData()
                    .setTopics(new CreatableTopicResultCollection(results.iterator())));
  }

  CompletableFuture<CreatePartitionsResponseData> createPartitions(
      KafkaRequest request, CreatePartitionsRequestData data) {
    return TopicItemCalls.each(
            data.topics(),
            CreatePartitionsTopic::name,
            topic -> grow(request, topic, data.validateOnly()),
            (topic, error) ->
                new CreatePartitionsTopicResult()
                    .setName(topic.name())
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message()))
        .thenApply(results -> new CreatePartitionsResponseData().setResults(results));
  }

  private CompletableFuture<CreatePartitionsTopicResult> grow(
      KafkaRequest request, CreatePartitionsTopic topic, boolean dryRun) {
    requireNoAssignments(topic.assignments());
    AddPartitionsRequest add =
        AddPartitionsRequest.newBuilder()
            .setName(topic.name())
            .setPartitionCount(topic.count())
            .setDryRun(dryRun)
            .build();
    return broker
        .topics()
        .addPartitions(request.context(), add)
        .thenApply(_ -> new CreatePartitionsTopicResult().setName(topic.name()));
  }

  private CreateTopicRequest toRequest(CreatableTopic topic, boolean dryRun) {
    requireNoAssignments(topic.assignments());
    int partitions = topic.numPartitions() == DEFAULT ? defaultPartitions : topic.numPartitions();
    if (partitions < 1) {
      throw Errors.INVALID_PARTITIONS.exception(
          "the number of partitions must be 1 or more, or -1 for the default, was " + partitions);
    }
    if (topic.replicationFactor() < 1 && topic.replicationFactor() != DEFAULT) {
      throw Errors.INVALID_REPLICATION_FACTOR.exception(
          "the replication factor must be 1 or more, or -1 for the default, was "
              + topic.replicationFactor());
    }
    CreateTopicRequest.Builder create =
        CreateTopicRequest.newBuilder()
            .setName(topic.name())
            .setPartitionCount(partitions)
            .setDryRun(dryRun);
    topic
        .configs()
        .forEach(
            each ->
                create.putConfigs(
                    each.name(), ConfigChanges.requireValue(each.name(), each.value())));
    return create.build();
  }

  private CreatableTopicResult created(KafkaRequest request, Topic topic, boolean dryRun) {
    Placement placement = broker.view().placement();
    CreatableTopicResult result =
        new CreatableTopicResult()
            .setName(topic.getName())
            .setErrorMessage(null)
            .setTopicId(
                dryRun
                    ? Uuid.ZERO_UUID
                    : new TopicUuids(placement.clusterId()).of(topic.getTopicId()));
    if (!broker
        .authorizer()
        .allows(request.context(), Operation.DESCRIBE_CONFIGS, Resource.topic(topic.getName()))) {
      return result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
    return result
        .setNumPartitions(topic.getPartitionCount())
        .setReplicationFactor((short) placement.replicationFactor())
        .setConfigs(
            ReportedConfig.ofTopic(topic.getConfigsMap(), broker.limits()).stream()
                .map(
                    each ->
                        new CreatableTopicConfigs()
                            .setName(each.name())
                            .setValue(each.value())
                            .setConfigSource(each.source()))
                .toList());
  }

  private static void requireNoAssignments(@Nullable Collection<?> assignments) {
    if (assignments != null && !assignments.isEmpty()) {
      throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
          "Funes places replicas itself; give a partition count instead of replica assignments");
    }
  }
}
