package dev.funes.kafka.consumer;

import dev.funes.broker.Broker;
import dev.funes.broker.group.coordinator.GroupSnapshot;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.group.Assignor;
import dev.funes.group.ClassicMembership;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.kafka.api.AuthorizedOperations;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.kafka.group.CoordinatorCalls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles ConsumerGroupDescribe. Native members are described like Kafka members. */
final class ConsumerGroupDescribeHandler {
  private static final byte CLASSIC_MEMBER = 0;
  private static final byte CONSUMER_MEMBER = 1;

  private final Broker broker;

  ConsumerGroupDescribeHandler(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<ConsumerGroupDescribeResponseData> describe(
      KafkaRequest request, ConsumerGroupDescribeRequestData data) {
    return CoordinatorCalls.each(
            data.groupIds().stream().distinct().toList(),
            group -> describe(request, group, data.includeAuthorizedOperations()))
        .thenApply(groups -> new ConsumerGroupDescribeResponseData().setGroups(groups));
  }

  private CompletableFuture<DescribedGroup> describe(
      KafkaRequest request, String group, boolean includeOperations) {
    AuthorizedOperations operations =
        new AuthorizedOperations(broker.authorizer(), request.context());
    return CoordinatorCalls.call(
        request,
        context ->
            broker
                .groups()
                .snapshot(context, group)
                .thenApply(found ->
                    described(group, found)
                        .setAuthorizedOperations(operations.ofGroup(group, includeOperations))),
        error -> error(group, KafkaErrors.ofGroup(error), error.message()));
  }

  private DescribedGroup described(String group, GroupSnapshot snapshot) {
    GroupRecord record = snapshot.record();
    if (record.members().isEmpty() && record.generation() == 0) {
      // ListGroups calls such a group classic, and this error makes clients send DescribeGroups.
      return error(
          group,
          Errors.GROUP_ID_NOT_FOUND,
          "the group has no members that use the consumer protocol");
    }
    int epoch = Math.toIntExact(record.generation());
    if (record.members().isEmpty()) {
      return new DescribedGroup()
          .setGroupId(group)
          .setGroupState(GroupState.EMPTY.toString())
          .setGroupEpoch(epoch)
          .setAssignmentEpoch(epoch)
          .setAssignorName("uniform");
    }
    Map<String, List<PartitionId>> targets = new HashMap<>();
    snapshot
        .target()
        .forEach(
            (partition, id) -> targets.computeIfAbsent(id, _ -> new ArrayList<>()).add(partition));
    boolean reconciling = record.members().stream().anyMatch(Member::isReconciling);
    DescribedGroup described =
        new DescribedGroup()
            .setGroupId(group)
            .setGroupState((reconciling ? GroupState.RECONCILING : GroupState.STABLE).toString())
            .setGroupEpoch(epoch)
            .setAssignmentEpoch(epoch)
            .setAssignorName(AssignmentMapping.name(Assignor.chosenBy(record.members())));
    for (Member member : record.members()) {
      ClassicMembership classic = member.classic();
      described
          .members()
          .add(
              new ConsumerGroupDescribeResponseData.Member()
                  .setMemberId(member.id())
                  .setInstanceId(emptyToNull(member.instanceId()))
                  .setRackId(emptyToNull(member.zone()))
                  .setMemberEpoch(classic == null ? epoch : classic.generation())
                  .setClientId(member.clientId())
                  .setClientHost("/" + member.host())
                  .setSubscribedTopicNames(List.copyOf(member.topics()))
                  .setSubscribedTopicRegex(emptyToNull(member.topicPattern()))
                  .setAssignment(assignment(member.held().keySet()))
                  .setTargetAssignment(assignment(targets.getOrDefault(member.id(), List.of())))
                  .setMemberType(classic == null ? CONSUMER_MEMBER : CLASSIC_MEMBER));
    }
    return described;
  }

  private Assignment assignment(Collection<PartitionId> partitions) {
    ClusterView view = broker.view();
    TopicUuids uuids = new TopicUuids(view.placement().clusterId());
    Assignment assignment = new Assignment();
    AssignmentMapping.byTopic(partitions)
        .forEach((topicId, indexes) -> {
          Topic topic = view.topic(topicId);
          if (topic != null) {
            assignment
                .topicPartitions()
                .add(
                    new TopicPartitions()
                        .setTopicId(uuids.of(topicId))
                        .setTopicName(topic.name())
                        .setPartitions(indexes));
          }
        });
    return assignment;
  }

  private static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }

  private static DescribedGroup error(String group, Errors code, String message) {
    return new DescribedGroup()
        .setGroupId(group)
        .setErrorCode(code.code())
        .setErrorMessage(message);
  }
}
