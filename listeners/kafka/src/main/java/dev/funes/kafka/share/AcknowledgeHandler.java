package dev.funes.kafka.share;

import dev.funes.broker.RequestContext;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.requests.ApiError;

/** Handles ShareAcknowledge. */
final class AcknowledgeHandler {
  private final ShareSessions sessions;
  private final SessionAccess access;

  AcknowledgeHandler(ShareSessions sessions, SessionAccess access) {
    this.sessions = sessions;
    this.access = access;
  }

  CompletableFuture<ShareAcknowledgeResponseData> handle(
      KafkaRequest request, ShareAcknowledgeRequestData data) {
    RequestContext context = request.context();
    return access
        .key(context, data.groupId(), data.memberId())
        .thenCompose(key -> settle(context, sessions.resume(key, data.shareSessionEpoch()), data))
        .exceptionally(failure -> {
          ApiError error = ShareErrors.ofPartition(failure);
          return new ShareAcknowledgeResponseData()
              .setErrorCode(error.error().code())
              .setErrorMessage(error.message());
        });
  }

  private CompletableFuture<ShareAcknowledgeResponseData> settle(
      RequestContext context, ShareSession session, ShareAcknowledgeRequestData data) {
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
    return access
        .acknowledge(context, session, partitions, data.isRenewAck())
        .thenCompose(errors -> {
          ShareAcknowledgeResponseData response = response(partitions, errors);
          response.setAcquisitionLockTimeoutMs(access.lockMillis(session));
          return data.shareSessionEpoch() == ShareSession.CLOSE
              ? sessions.end(session).thenApply(_ -> response)
              : CompletableFuture.completedFuture(response);
        });
  }

  private static ShareAcknowledgeResponseData response(
      List<PartitionRequest> partitions, List<ApiError> errors) {
    ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData();
    for (int i = 0; i < partitions.size(); i++) {
      Uuid topicId = partitions.get(i).topicId();
      ShareAcknowledgeTopicResponse topic = response.responses().find(topicId);
      if (topic == null) {
        topic = new ShareAcknowledgeTopicResponse().setTopicId(topicId);
        response.responses().add(topic);
      }
      topic
          .partitions()
          .add(
              new ShareAcknowledgeResponseData.PartitionData()
                  .setPartitionIndex(partitions.get(i).index())
                  .setErrorCode(errors.get(i).error().code())
                  .setErrorMessage(errors.get(i).message())
                  .setCurrentLeader(
                      new ShareAcknowledgeResponseData.LeaderIdAndEpoch()
                          .setLeaderId(-1)
                          .setLeaderEpoch(-1)));
    }
    return response;
  }
}
