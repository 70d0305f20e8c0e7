package dev.funes.kafka.classic;

import static java.util.Objects.requireNonNullElse;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Sync;
import dev.funes.broker.ClassicGroupApi.Synced;
import dev.funes.broker.ErrorCode;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.OpaqueBytes;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.kafka.group.RejectedJoinLog;
import dev.funes.kafka.group.RoundTrips;
import dev.funes.kafka.share.ShareAdmin;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles JoinGroup and SyncGroup. */
final class RebalanceHandlers {

  private static final int TWO_STEP_VERSION = 4;
  private static final int SKIP_ASSIGNMENT_VERSION = 9;

  private final ClassicGroupApi groups;
  private final RejectedJoinLog rejections;
  private final ShareAdmin shares;

  RebalanceHandlers(ClassicGroupApi groups, InstantSource clock, ShareAdmin shares) {
    this.groups = groups;
    this.rejections = new RejectedJoinLog(clock);
    this.shares = shares;
  }

  CompletableFuture<JoinGroupResponseData> join(KafkaRequest request, JoinGroupRequestData data) {
    if (shares.isShareGroup(request.context(), data.groupId())) {
      return CompletableFuture.completedFuture(
          new JoinGroupResponseData()
              .setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code())
              .setMemberId(data.memberId()));
    }
    Join join =
        new Join(
            ClassicFields.identity(data.memberId(), data.groupInstanceId()),
            request.clientId(),
            data.sessionTimeoutMs(),
            data.rebalanceTimeoutMs(),
            data.protocolType(),
            data.protocols().stream()
                .map(each -> new Protocol(each.name(), OpaqueBytes.copyOf(each.metadata())))
                .toList(),
            request.version() >= TWO_STEP_VERSION,
            request.version() >= SKIP_ASSIGNMENT_VERSION);
    RoundTrips trips = RoundTrips.of(request);
    return CoordinatorCalls.call(
        request,
        context ->
            groups
                .join(context, data.groupId(), join)
                .thenApply(joined -> {
                  trips.joined(joined.memberId(), joined.generation());
                  return response(joined);
                }),
        error -> {
          explain(error);
          return new JoinGroupResponseData()
              .setErrorCode(ClassicFields.code(error))
              .setMemberId(data.memberId());
        });
  }

  /** The response has no field for a message, so the log says why a join is invalid. */
  private void explain(BrokerError error) {
    if (error.code() == ErrorCode.INVALID_ARGUMENT) {
      rejections.warn(ApiKeys.JOIN_GROUP, error);
    }
  }

  private static JoinGroupResponseData response(Joined joined) {
    JoinGroupResponseData response =
        new JoinGroupResponseData()
            .setErrorCode(ClassicFields.code(joined.status()))
            .setMemberId(joined.memberId())
            .setGenerationId(joined.generation())
            .setProtocolType(joined.status() == Status.OK ? joined.protocolType() : null)
            .setProtocolName(joined.protocol())
            .setLeader(joined.leaderId())
            .setSkipAssignment(joined.skipAssignment());
    for (ClassicMember member : joined.members()) {
      response
          .members()
          .add(
              new JoinGroupResponseMember()
                  .setMemberId(member.id())
                  .setGroupInstanceId(ClassicFields.instanceId(member))
                  .setMetadata(member.metadata(joined.protocol()).toArray()));
    }
    return response;
  }

  CompletableFuture<SyncGroupResponseData> sync(KafkaRequest request, SyncGroupRequestData data) {
    RoundTrips.of(request).sync(data.memberId(), data.generationId());
    Map<String, OpaqueBytes> assignments = new HashMap<>();
    data.assignments()
        .forEach(each -> assignments.put(each.memberId(), OpaqueBytes.copyOf(each.assignment())));
    Sync sync =
        new Sync(
            ClassicFields.identity(data.memberId(), data.groupInstanceId()),
            data.generationId(),
            requireNonNullElse(data.protocolType(), ""),
            requireNonNullElse(data.protocolName(), ""),
            assignments);
    return CoordinatorCalls.call(
        request,
        context ->
            groups.sync(context, data.groupId(), sync).thenApply(RebalanceHandlers::response),
        error -> new SyncGroupResponseData().setErrorCode(ClassicFields.code(error)));
  }

  private static SyncGroupResponseData response(Synced synced) {
    SyncGroupResponseData response =
        new SyncGroupResponseData().setErrorCode(ClassicFields.code(synced.status()));
    return synced.status() == Status.OK
        ? response
            .setProtocolType(synced.protocolType())
            .setProtocolName(synced.protocol())
            .setAssignment(synced.assignment().toArray())
        : response;
  }
}
