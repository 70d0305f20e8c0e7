package dev.funes.kafka.classic;

import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.kafka.group.RoundTrips;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;

/** Handles Heartbeat and LeaveGroup. */
final class ClassicSessionHandlers {
  private static final int BATCH_LEAVE_VERSION = 3;

  private final ClassicGroupApi groups;

  ClassicSessionHandlers(ClassicGroupApi groups) {
    this.groups = groups;
  }

  CompletableFuture<HeartbeatResponseData> heartbeat(
      KafkaRequest request, HeartbeatRequestData data) {
    String software = request.context().connection().identity().software();
    RoundTrips.of(request).heartbeat(software, data.memberId(), data.generationId());
    Identity member = ClassicFields.identity(data.memberId(), data.groupInstanceId());
    return CoordinatorCalls.<Short>call(
            request,
            context ->
                groups
                    .heartbeat(context, data.groupId(), member, data.generationId())
                    .thenApply(ClassicFields::code),
            ClassicFields::code)
        .thenApply(code -> new HeartbeatResponseData().setErrorCode(code));
  }

  CompletableFuture<LeaveGroupResponseData> leave(
      KafkaRequest request, LeaveGroupRequestData data) {
    boolean batch = request.version() >= BATCH_LEAVE_VERSION;
    List<Identity> leaving =
        batch
            ? data.members().stream()
                .map(each -> ClassicFields.identity(each.memberId(), each.groupInstanceId()))
                .toList()
            : List.of(new Identity(data.memberId(), ""));
    return CoordinatorCalls.call(
        request,
        context ->
            groups
                .leave(context, data.groupId(), leaving)
                .thenApply(results ->
                    batch
                        ? response(data.members(), results)
                        : new LeaveGroupResponseData()
                            .setErrorCode(ClassicFields.code(results.getFirst()))),
        error -> new LeaveGroupResponseData().setErrorCode(ClassicFields.code(error)));
  }

  private static LeaveGroupResponseData response(
      List<MemberIdentity> members, List<Status> results) {
    LeaveGroupResponseData response = new LeaveGroupResponseData();
    for (int i = 0; i < members.size(); i++) {
      response
          .members()
          .add(
              new MemberResponse()
                  .setMemberId(members.get(i).memberId())
                  .setGroupInstanceId(members.get(i).groupInstanceId())
                  .setErrorCode(ClassicFields.code(results.get(i))));
    }
    return response;
  }
}
