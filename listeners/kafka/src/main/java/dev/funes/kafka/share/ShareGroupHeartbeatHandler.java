package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.kafka.share.ShareGroupMembers.Member;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** Handles ShareGroupHeartbeat. */
final class ShareGroupHeartbeatHandler {
  static final int TOPICS_MAX = 1_000;
  private static final int MEMBER_ID_LENGTH_MAX = 100;
  private static final int RACK_LENGTH_MAX = 249;
  private static final int JOIN = 0;
  private static final int LEAVE = -1;

  private final Broker broker;
  private final InstantSource clock;
  private final ShareGroups groups;
  private final GroupQueues queues;
  private final ShareGroupMembers members;

  ShareGroupHeartbeatHandler(
      Broker broker,
      InstantSource clock,
      ShareGroups groups,
      GroupQueues queues,
      ShareGroupMembers members) {
    this.broker = broker;
    this.clock = clock;
    this.groups = groups;
    this.queues = queues;
    this.members = members;
  }

  CompletableFuture<ShareGroupHeartbeatResponseData> heartbeat(
      KafkaRequest request, ShareGroupHeartbeatRequestData data) {
    return groups
        .coordinate(request.context(), Operation.READ, data.groupId())
        .thenCompose(_ -> handle(request, data))
        .exceptionally(failure -> {
          ApiError error = ShareErrors.ofGroup(failure);
          return new ShareGroupHeartbeatResponseData()
              .setErrorCode(error.error().code())
              .setErrorMessage(error.message());
        });
  }

  static String requireMemberId(@Nullable String id) {
    if (id == null || id.isEmpty() || !PrintableText.of(id, MEMBER_ID_LENGTH_MAX).equals(id)) {
      throw Errors.INVALID_REQUEST.exception(
          "MemberId must have 1 to " + MEMBER_ID_LENGTH_MAX + " printable characters");
    }
    return id;
  }

  private CompletableFuture<ShareGroupHeartbeatResponseData> handle(
      KafkaRequest request, ShareGroupHeartbeatRequestData data) {
    String group = data.groupId();
    String id = requireMemberId(data.memberId());
    if (data.memberEpoch() < LEAVE) {
      throw Errors.INVALID_REQUEST.exception("MemberEpoch must be -1 or more");
    }
    if (data.memberEpoch() == LEAVE) {
      members.remove(group, id);
      return CompletableFuture.completedFuture(
          new ShareGroupHeartbeatResponseData().setMemberId(id).setMemberEpoch(LEAVE));
    }
    RequestContext context = request.context();
    List<String> names = subscription(data, members.find(group, id));
    return broker
        .authorizer()
        .denied(context, Operation.DESCRIBE, ResourceType.TOPIC, names)
        .thenCompose(denied -> {
          if (!denied.isEmpty()) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                "the user has no DESCRIBE permission on a subscribed topic");
          }
          return groups.store().create(context, group);
        })
        .thenCompose(_ -> prepare(context, group, names))
        .thenApply(assignment -> accept(request, data, names, assignment));
  }

  /** A member that another coordinator admitted is accepted as soon as it names its topics. */
  private static List<String> subscription(
      ShareGroupHeartbeatRequestData data, @Nullable Member known) {
    List<String> names = data.subscribedTopicNames();
    if (data.memberEpoch() == JOIN && (names == null || names.isEmpty())) {
      throw Errors.INVALID_REQUEST.exception("SubscribedTopicNames must be set when joining");
    }
    if (names == null) {
      if (known == null) {
        throw Errors.UNKNOWN_MEMBER_ID.exception("the member must rejoin the group");
      }
      return known.topics();
    }
    if (names.size() > TOPICS_MAX
        || names.stream().anyMatch(name -> name.length() > TopicName.LENGTH_MAX)) {
      throw Errors.INVALID_REQUEST.exception(
          "SubscribedTopicNames must have at most %d names of at most %d characters"
              .formatted(TOPICS_MAX, TopicName.LENGTH_MAX));
    }
    return names.stream().distinct().sorted().toList();
  }

  /**
   * Creates the queues before the member learns of their topics. A topic that the member may not
   * read is assigned without one, so that its fetch reports the denial.
   */
  private CompletableFuture<Map<Long, Integer>> prepare(
      RequestContext context, String group, List<String> names) {
    Map<Long, Integer> assignment = new TreeMap<>();
    CompletableFuture<?> ready = CompletableFuture.completedFuture(null);
    for (String name : names) {
      Topic topic = broker.view().topic(name);
      if (topic != null) {
        assignment.put(topic.topicId(), topic.partitionCount());
        if (broker.authorizer().allows(context, Operation.READ, Resource.topic(name))) {
          ready = ready.thenCompose(_ -> queues.findOrCreate(context, group, topic));
        }
      }
    }
    return ready
        .thenApply(_ -> assignment)
        .exceptionally(failure -> {
          throw ShareErrors.is(failure, ErrorCode.UNKNOWN_TOPIC)
              ? Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("a topic was just deleted")
              : ShareErrors.ofGroup(failure).exception();
        });
  }

  private ShareGroupHeartbeatResponseData accept(
      KafkaRequest request,
      ShareGroupHeartbeatRequestData data,
      List<String> names,
      Map<Long, Integer> assignment) {
    Member known = members.find(data.groupId(), data.memberId());
    boolean changed = known == null || !known.assignment().equals(assignment);
    int latest = Math.max(data.memberEpoch(), known == null ? 0 : known.epoch());
    int epoch = changed && latest < Integer.MAX_VALUE ? latest + 1 : latest;
    String rack = known == null ? null : known.rack();
    ShareGroup stored = groups.store().cached(data.groupId());
    members.put(
        data.groupId(),
        new Member(
            data.memberId(),
            epoch,
            data.rackId() == null ? rack : PrintableText.of(data.rackId(), RACK_LENGTH_MAX),
            request.clientId(),
            request.context().connection().host(),
            names,
            assignment,
            clock.millis() + stored.intValue(GroupConfig.SHARE_SESSION_TIMEOUT)));
    // An older epoch also means that the member has missed a response.
    boolean sends = changed || epoch != data.memberEpoch() || data.subscribedTopicNames() != null;
    return new ShareGroupHeartbeatResponseData()
        .setMemberId(data.memberId())
        .setMemberEpoch(epoch)
        .setHeartbeatIntervalMs(stored.intValue(GroupConfig.SHARE_HEARTBEAT_INTERVAL))
        .setAssignment(sends ? encode(assignment) : null);
  }

  private Assignment encode(Map<Long, Integer> assignment) {
    TopicUuids uuids = new TopicUuids(broker.view().placement().clusterId());
    Assignment encoded = new Assignment();
    assignment.forEach((topicId, count) ->
        encoded
            .topicPartitions()
            .add(
                new TopicPartitions()
                    .setTopicId(uuids.of(topicId))
                    .setPartitions(IntStream.range(0, count).boxed().toList())));
    return encoded;
  }
}
