package dev.funes.kafka.consumer;

import static java.util.Objects.requireNonNullElse;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.group.coordinator.HeartbeatResult;
import dev.funes.broker.group.coordinator.PollingHeartbeat;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.TopicName;
import dev.funes.group.Assignor;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.kafka.group.RejectedJoinLog;
import dev.funes.kafka.share.ShareAdmin;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles ConsumerGroupHeartbeat. */
final class ConsumerGroupHeartbeatHandler {
  private static final int UNCHANGED = -1;

  private final Broker broker;
  private final ShareAdmin shares;
  private final RejectedJoinLog rejections;

  ConsumerGroupHeartbeatHandler(Broker broker, InstantSource clock, ShareAdmin shares) {
    this.broker = broker;
    this.shares = shares;
    this.rejections = new RejectedJoinLog(clock);
  }

  CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
      KafkaRequest request, ConsumerGroupHeartbeatRequestData data) {
    String problem = problem(data, request.version());
    if (problem != null) {
      return CompletableFuture.completedFuture(error(Errors.INVALID_REQUEST, problem));
    }
    if (data.memberEpoch() == PollingHeartbeat.JOIN
        && shares.isShareGroup(request.context(), data.groupId())) {
      return CompletableFuture.completedFuture(
          error(
              Errors.GROUP_ID_NOT_FOUND,
              data.groupId() + " is a share group, not a consumer group; use another group.id"));
    }
    Assignor assignor = AssignmentMapping.assignor(data.serverAssignor());
    if (assignor == null && data.serverAssignor() != null) {
      return CompletableFuture.completedFuture(
          error(Errors.UNSUPPORTED_ASSIGNOR, "group.remote.assignor must be uniform or range"));
    }
    TopicUuids uuids = new TopicUuids(broker.view().placement().clusterId());
    ShareGroup stored = shares.cached(data.groupId());
    GroupConfig interval = GroupConfig.CONSUMER_HEARTBEAT_INTERVAL;
    PollingHeartbeat heartbeat =
        new PollingHeartbeat(
            data.memberId(),
            requireNonNullElse(data.instanceId(), ""),
            data.memberEpoch(),
            new PollingHeartbeat.Settings(
                request.clientId(),
                request.context().connection().host(),
                stored.intValue(GroupConfig.CONSUMER_SESSION_TIMEOUT),
                stored.sets(interval) ? stored.intValue(interval) : 0,
                data.rebalanceTimeoutMs() == UNCHANGED ? null : data.rebalanceTimeoutMs(),
                data.rackId(),
                topics(data.subscribedTopicNames()),
                data.subscribedTopicRegex(),
                assignor),
            owned(data, uuids));
    HeartbeatIntervals intervals = HeartbeatIntervals.of(request);
    return CoordinatorCalls.call(
        request,
        context ->
            broker
                .groups()
                .heartbeat(context, data.groupId(), heartbeat)
                .thenApply(result -> response(data, result, uuids, intervals)),
        error -> {
          if (error.code() == ErrorCode.GROUP_NOT_EMPTY) { // librdkafka retries it silently.
            rejections.warn(ApiKeys.CONSUMER_GROUP_HEARTBEAT, error);
          }
          return error(code(error, data.memberEpoch() == PollingHeartbeat.JOIN), error.message());
        });
  }

  /** Checks the rules of the protocol. The broker checks the values. */
  private static @Nullable String problem(ConsumerGroupHeartbeatRequestData data, short version) {
    boolean joins = data.memberEpoch() == PollingHeartbeat.JOIN;
    if (data.memberId().isEmpty() && (version >= 1 || !joins)) {
      return "MemberId must not be empty";
    }
    if (data.memberEpoch() == PollingHeartbeat.SUSPEND && data.instanceId() == null) {
      return "InstanceId must be set when MemberEpoch is -2";
    }
    if (!joins) {
      return null;
    }
    if (data.rebalanceTimeoutMs() == UNCHANGED) {
      return "RebalanceTimeoutMs must be set when joining";
    }
    if (data.subscribedTopicNames() == null && data.subscribedTopicRegex() == null) {
      return "SubscribedTopicNames or SubscribedTopicRegex must be set when joining";
    }
    return data.topicPartitions() == null || data.topicPartitions().isEmpty()
        ? null
        : "TopicPartitions must be empty when joining";
  }

  /** Leaves out names that no topic can have. In Kafka, they match nothing and are no error. */
  private static @Nullable SortedSet<String> topics(@Nullable List<String> names) {
    return names == null
        ? null
        : names.stream()
            .filter(name -> TopicName.problem(name) == null)
            .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Leaves out partitions that no group of this cluster can have assigned. */
  private static @Nullable Set<PartitionId> owned(
      ConsumerGroupHeartbeatRequestData data, TopicUuids uuids) {
    if (data.topicPartitions() == null) {
      return null;
    }
    Set<PartitionId> owned = new HashSet<>();
    for (var topic : data.topicPartitions()) {
      long topicId = uuids.topicId(topic.topicId()).orElse(0);
      for (int partition : topic.partitions()) {
        if (topicId > 0 && partition >= 0) {
          owned.add(new PartitionId(topicId, partition));
        }
      }
    }
    return owned;
  }

  private static ConsumerGroupHeartbeatResponseData response(
      ConsumerGroupHeartbeatRequestData data,
      HeartbeatResult result,
      TopicUuids uuids,
      HeartbeatIntervals intervals) {
    return switch (result) {
      case HeartbeatResult.Accepted accepted ->
          new ConsumerGroupHeartbeatResponseData()
              .setMemberId(accepted.memberId())
              .setMemberEpoch(Math.toIntExact(accepted.epoch()))
              .setHeartbeatIntervalMs(intervals.millis(accepted))
              .setAssignment(assignment(accepted.assignment(), uuids));
      case HeartbeatResult.Left() ->
          new ConsumerGroupHeartbeatResponseData()
              .setMemberId(data.memberId())
              .setMemberEpoch(data.memberEpoch());
      case HeartbeatResult.Fenced() ->
          error(Errors.FENCED_MEMBER_EPOCH, "the member is out of date and must rejoin the group");
      case HeartbeatResult.InstanceInUse() ->
          error(Errors.UNRELEASED_INSTANCE_ID, "a running member has the same group.instance.id");
      // After any error, a client repeats the heartbeat with all of its fields.
      case HeartbeatResult.OwnedPartitionsNeeded() ->
          error(Errors.COORDINATOR_LOAD_IN_PROGRESS, "the coordinator needs a full heartbeat");
    };
  }

  private static @Nullable Assignment assignment(
      @Nullable List<PartitionId> partitions, TopicUuids uuids) {
    if (partitions == null) {
      return null;
    }
    Assignment assignment = new Assignment();
    AssignmentMapping.byTopic(partitions)
        .forEach((topicId, indexes) ->
            assignment
                .topicPartitions()
                .add(new TopicPartitions().setTopicId(uuids.of(topicId)).setPartitions(indexes)));
    return assignment;
  }

  private static Errors code(BrokerError error, boolean joins) {
    if (error.field().equals("topic_pattern")) {
      return Errors.INVALID_REGULAR_EXPRESSION;
    }
    return switch (error.code()) {
      // Only UNKNOWN_MEMBER_ID makes every client drop its partitions. The client then rejoins.
      case MEMBER_KICKED -> joins ? Errors.FENCED_INSTANCE_ID : Errors.UNKNOWN_MEMBER_ID;
      case LIMIT_EXCEEDED -> Errors.GROUP_MAX_SIZE_REACHED;
      // The group is classic and cannot migrate.
      case GROUP_NOT_EMPTY -> Errors.GROUP_ID_NOT_FOUND;
      default -> KafkaErrors.ofGroup(error);
    };
  }

  private static ConsumerGroupHeartbeatResponseData error(Errors code, String message) {
    return new ConsumerGroupHeartbeatResponseData()
        .setErrorCode(code.code())
        .setErrorMessage(message);
  }
}
