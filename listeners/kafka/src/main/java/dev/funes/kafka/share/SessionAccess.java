package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.GroupName;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** What ShareFetch and ShareAcknowledge have in common: access checks and acknowledgements. */
final class SessionAccess {
  private final Broker broker;
  private final InstantSource clock;
  private final ShareGroups groups;
  private final GroupQueues queues;

  SessionAccess(Broker broker, InstantSource clock, ShareGroups groups, GroupQueues queues) {
    this.broker = broker;
    this.clock = clock;
    this.groups = groups;
    this.queues = queues;
  }

  /** Authorizes the use of the group. */
  CompletableFuture<ShareSession.Key> key(
      RequestContext context, @Nullable String groupId, @Nullable String member) {
    String group = Objects.requireNonNullElse(groupId, "");
    return broker
        .authorizer()
        .require(context, Operation.READ, Resource.group(group))
        .thenApply(_ -> {
          GroupName.require(group);
          return new ShareSession.Key(
              context.principal().name(),
              group,
              ShareGroupHeartbeatHandler.requireMemberId(member));
        });
  }

  TopicUuids uuids() {
    return new TopicUuids(broker.view().placement().clusterId());
  }

  List<Integer> existing(long topicId, List<Integer> partitions) {
    Topic topic = broker.view().topic(topicId);
    return topic == null ? List.of() : partitions.stream().filter(topic::hasPartition).toList();
  }

  /** Returns the topic of a partition that exists and that the principal may read. */
  private CompletableFuture<Topic> readable(RequestContext context, PartitionRequest partition) {
    return readable(context, uuids().topicId(partition.topicId()).orElse(0))
        .thenApply(topic -> {
          if (!topic.hasPartition(partition.index())) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                "the topic has no partition " + partition.index());
          }
          return topic;
        });
  }

  /** Authorizes the use of a topic, and returns the session's holder for its queue. */
  CompletableFuture<ShareHolder> holder(
      RequestContext context, ShareSession session, long topicId) {
    ShareSession.Key key = session.key();
    return broker
        .authorizer()
        .require(context, Operation.READ, Resource.group(key.group()))
        .thenCompose(_ -> readable(context, topicId))
        .thenCompose(topic -> queues.find(context, Operation.READ, key.group(), topic))
        .thenApply(found -> {
          Queue queue =
              found.orElseThrow(() ->
                  Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                      "no member of the share group has subscribed to the topic"));
          return session.holder(
              queue, () -> ShareHolder.open(broker.queues(), context, clock, queue, key.member()));
        });
  }

  /** Returns one result for each partition, in order. The future never fails. */
  CompletableFuture<List<ApiError>> acknowledge(
      RequestContext context,
      ShareSession session,
      List<PartitionRequest> partitions,
      boolean renews) {
    return ItemCalls.inOrder(
        partitions,
        partition -> acknowledge(context, session, partition, renews).thenApply(_ -> ApiError.NONE),
        (_, failure) -> ShareErrors.ofPartition(failure));
  }

  private CompletableFuture<Void> acknowledge(
      RequestContext context, ShareSession session, PartitionRequest partition, boolean renews) {
    List<ShareAcknowledgement> batches = partition.batches();
    if (batches.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return readable(context, partition)
        .thenCompose(topic -> {
          ShareAcknowledgement.validate(batches, renews);
          if (batches.stream().anyMatch(each -> each.types().contains(ShareAcknowledgement.RENEW))
              && !Boolean.parseBoolean(config(session, GroupConfig.RENEW))) {
            throw Errors.INVALID_RECORD_STATE.exception(GroupConfig.RENEW.key() + " is false");
          }
          return holder(context, session, topic.topicId());
        })
        .thenCompose(holder -> holder.acknowledge(partition.index(), batches));
  }

  int lockMillis(ShareSession session) {
    return Math.clamp(
        session
            .lockMillis()
            .orElseGet(() -> Long.parseLong(config(session, GroupConfig.LOCK_DURATION))),
        0,
        Integer.MAX_VALUE);
  }

  private String config(ShareSession session, GroupConfig config) {
    return groups.store().cached(session.key().group()).value(config);
  }

  /** A denial does not name the topic, because the request has only its id. */
  private CompletableFuture<Topic> readable(RequestContext context, long topicId) {
    Topic topic = broker.view().topic(topicId);
    if (topic == null) {
      return CompletableFuture.failedFuture(Errors.UNKNOWN_TOPIC_ID.exception());
    }
    return broker
        .authorizer()
        .denied(context, Operation.READ, ResourceType.TOPIC, List.of(topic.name()))
        .thenApply(denied -> {
          if (!denied.isEmpty()) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                "the user has no READ permission on the topic");
          }
          return topic;
        });
  }
}
