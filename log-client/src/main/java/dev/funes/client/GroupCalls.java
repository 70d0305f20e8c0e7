package dev.funes.client;

import dev.funes.proto.v1.DeleteGroupRequest;
import dev.funes.proto.v1.DeleteGroupResponse;
import dev.funes.proto.v1.DescribeGroupRequest;
import dev.funes.proto.v1.GroupServiceGrpc;
import dev.funes.proto.v1.KickMemberRequest;
import dev.funes.proto.v1.KickMemberResponse;
import dev.funes.proto.v1.ListGroupsRequest;
import dev.funes.proto.v1.PauseGroupRequest;
import java.util.List;

/** The {@link Admin} requests for consumer groups. Thread-safe; calls block. */
record GroupCalls(UnaryCalls calls) {
  List<GroupInfo> list() {
    return calls
        .call(GroupServiceGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance())
        .getGroupsList()
        .stream()
        .map(FromGroupProto::info)
        .toList();
  }

  GroupDescription describe(String group) {
    return FromGroupProto.description(
        calls.call(
            GroupServiceGrpc.getDescribeGroupMethod(),
            DescribeGroupRequest.newBuilder().setGroup(group).build()));
  }

  void delete(String group) {
    UnaryCalls.Result<DeleteGroupResponse> result =
        calls.execute(
            GroupServiceGrpc.getDeleteGroupMethod(),
            DeleteGroupRequest.newBuilder().setGroup(group).build(),
            true);
    boolean deletedBefore =
        // by an earlier attempt
        result.failedWith(ErrorCode.UNKNOWN_GROUP) && result.maybeRepeated();
    if (result.value() == null && !deletedBefore) {
      throw result.exception();
    }
  }

  void pause(String group, boolean paused) {
    var unused =
        calls.call(
            GroupServiceGrpc.getPauseGroupMethod(),
            PauseGroupRequest.newBuilder().setGroup(group).setPaused(paused).build());
  }

  void kick(String group, String member) {
    UnaryCalls.Result<KickMemberResponse> result =
        calls.execute(
            GroupServiceGrpc.getKickMemberMethod(),
            KickMemberRequest.newBuilder().setGroup(group).setMemberId(member).build(),
            true);
    boolean kickedBefore =
        // by an earlier attempt
        result.failedWith(ErrorCode.UNKNOWN_MEMBER) && result.maybeRepeated();
    if (result.value() == null && !kickedBefore) {
      throw result.exception();
    }
  }
}
