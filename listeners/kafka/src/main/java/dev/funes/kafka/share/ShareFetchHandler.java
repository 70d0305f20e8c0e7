package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.FetchQuota;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles ShareFetch. It also serves partitions that another node leads, so that a client can
 * acknowledge its records after leadership has moved.
 */
final class ShareFetchHandler {
  private static final byte RECORD_LIMIT_MODE = 1;

  private final Broker broker;
  private final Executor executor;
  private final ShareSessions sessions;
  private final SessionAccess access;

  ShareFetchHandler(
      Broker broker, Executor executor, ShareSessions sessions, SessionAccess access) {
    this.broker = broker;
    this.executor = executor;
    this.sessions = sessions;
    this.access = access;
  }

  CompletableFuture<ShareFetchResponseData> handle(
      KafkaRequest request, ShareFetchRequestData data) {
    RequestContext context = request.context();
    ShareSessions.Owner owner = sessions.owner(request);
    return access
        .key(context, data.groupId(), data.memberId())
        .thenCompose(key -> {
          List<PartitionRequest> partitions = partitions(data);
          validate(data, partitions);
          int epoch = data.shareSessionEpoch();
          ShareSession session =
              epoch == ShareSession.OPEN ? owner.open(key) : sessions.resume(key, epoch);
          return fetch(context, session, data, partitions);
        })
        .exceptionally(failure -> {
          ApiError error = ShareErrors.ofPartition(failure);
          return new ShareFetchResponseData()
              .setErrorCode(error.error().code())
              .setErrorMessage(error.message());
        });
  }

  private static List<PartitionRequest> partitions(ShareFetchRequestData data) {
    List<PartitionRequest> partitions = new ArrayList<>();
    for (var topic : data.topics()) {
      for (var partition : topic.partitions()) {
        partitions.add(
            new PartitionRequest(
                topic.topicId(),
                partition.partitionIndex(),
                partition.acknowledgementBatches().stream()
                    .map(b ->
                        new ShareAcknowledgement(
                            b.firstOffset(), b.lastOffset(), b.acknowledgeTypes()))
                    .toList()));
      }
    }
    return partitions;
  }

  private static void validate(ShareFetchRequestData data, List<PartitionRequest> partitions) {
    if (data.shareSessionEpoch() == ShareSession.OPEN
        && partitions.stream().anyMatch(partition -> !partition.batches().isEmpty())) {
      throw Errors.INVALID_REQUEST.exception(
          "a request that opens a share session must not have acknowledgements");
    }
    // Both modes are served alike: a response never has more than MaxRecords.
    if (data.shareAcquireMode() < 0 || data.shareAcquireMode() > RECORD_LIMIT_MODE) {
      throw Errors.INVALID_REQUEST.exception("unknown ShareAcquireMode " + data.shareAcquireMode());
    }
  }

  private CompletableFuture<ShareFetchResponseData> fetch(
      RequestContext context,
      ShareSession session,
      ShareFetchRequestData data,
      List<PartitionRequest> partitions) {
    FetchResponses responses = new FetchResponses();
    return access
        .acknowledge(context, session, partitions, data.isRenewAck())
        .thenCompose(results -> {
          for (int i = 0; i < partitions.size(); i++) {
            responses.acknowledged(partitions.get(i), results.get(i));
          }
          if (data.shareSessionEpoch() == ShareSession.CLOSE) {
            return sessions.end(session).thenApply(_ -> responses.build());
          }
          add(session, partitions, responses);
          return forget(context, session, data)
              .thenCompose(_ -> acquire(context, session, data, responses));
        })
        .thenApply(response -> response.setAcquisitionLockTimeoutMs(access.lockMillis(session)));
  }

  /**
   * Adds partitions to the session. A client names each only once, so one that fails for now is
   * added too, and every fetch reports its error.
   */
  private void add(
      ShareSession session, List<PartitionRequest> partitions, FetchResponses responses) {
    TopicUuids uuids = access.uuids();
    for (PartitionRequest partition : partitions) {
      OptionalLong topicId = uuids.topicId(partition.topicId());
      if (topicId.orElse(0) <= 0 || partition.index() < 0) {
        Errors code =
            partition.index() < 0 ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.UNKNOWN_TOPIC_ID;
        responses.failed(partition.topicId(), partition.index(), new ApiError(code));
      } else {
        session.add(topicId.getAsLong(), partition.index());
      }
    }
  }

  /**
   * A client that has learned of a new leader discards its acknowledgements for the old one. Its
   * records are therefore released when it takes such a partition out of the session.
   */
  private CompletableFuture<Void> forget(
      RequestContext context, ShareSession session, ShareFetchRequestData data) {
    TopicUuids uuids = access.uuids();
    List<PartitionId> forgotten = new ArrayList<>();
    for (var topic : data.forgottenTopicsData()) {
      long topicId = uuids.topicId(topic.topicId()).orElse(0);
      for (int partition : topic.partitions()) {
        if (session.forget(topicId, partition)) {
          forgotten.add(new PartitionId(topicId, partition));
        }
      }
    }
    if (forgotten.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return broker
        .topology()
        .describe(context)
        .thenCompose(topology ->
            ItemCalls.inOrder(
                forgotten,
                partition -> {
                  ShareHolder holder = session.holder(partition.topicId());
                  return holder == null
                          || topology.self().equals(topology.replicasOf(partition).leader())
                      ? CompletableFuture.completedFuture(false)
                      : holder.release(partition.partition()).thenApply(_ -> true);
                },
                (_, _) -> false)) // The locks then end at their deadlines.
        .thenApply(_ -> null);
  }

  private CompletableFuture<ShareFetchResponseData> acquire(
      RequestContext context,
      ShareSession session,
      ShareFetchRequestData data,
      FetchResponses responses) {
    if (data.isRenewAck() || data.maxRecords() <= 0) {
      return CompletableFuture.completedFuture(responses.build());
    }
    ConnectionThrottle throttle = context.fetchThrottle();
    if (throttle.delayMillis() > 0) {
      return FetchQuota.pause(throttle).thenApply(responses.build()::setThrottleTimeMs);
    }
    data.setMaxBytes(throttle.responseBytesMax(data.maxBytes()));
    return new ShareAcquisition(session, data, context, access, executor)
        .run()
        .thenApplyAsync(
            sources -> {
              sources.forEach(source -> report(source, responses));
              return responses
                  .build()
                  .setThrottleTimeMs(FetchQuota.charge(throttle, responses.recordBytes()));
            },
            executor);
  }

  private void report(ShareAcquisition.Source source, FetchResponses responses) {
    Uuid uuid = access.uuids().of(source.topicId);
    Topic topic = broker.view().topic(source.topicId);
    for (int partition : source.partitions) {
      if (source.error != null) {
        responses.failed(uuid, partition, source.error);
      } else if (topic != null && !topic.hasPartition(partition)) {
        responses.failed(uuid, partition, new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
      }
    }
    responses.acquired(
        uuid,
        source.deliveries,
        topic != null && topic.usesLogAppendTime()
            ? TimestampType.LOG_APPEND_TIME
            : TimestampType.CREATE_TIME);
  }
}
