package dev.funes.broker.group;

import dev.funes.broker.group.coordinator.GroupSnapshot;
import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.StoredGroup;
import dev.funes.proto.v1.Assignor;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupMember;
import dev.funes.proto.v1.GroupState;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.state.KeyedState;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts consumer groups to protobuf messages. */
public final class GroupMessages {
  private GroupMessages() {}

  /** The state of a group with this record; null stands for a group without one. */
  public static GroupState state(@Nullable StoredGroup record) {
    return switch (record) {
      case null -> GroupState.GROUP_STATE_EMPTY;
      case GroupRecord nativeRecord -> nativeState(nativeRecord);
      case ClassicRecord classic -> ClassicMessages.state(classic);
    };
  }

  private static GroupState nativeState(GroupRecord record) {
    if (record.reset() != null) {
      return GroupState.GROUP_STATE_RESETTING;
    }
    if (record.paused()) {
      return GroupState.GROUP_STATE_PAUSED;
    }
    if (record.members().isEmpty()) {
      return GroupState.GROUP_STATE_EMPTY;
    }
    return record.members().stream().anyMatch(Member::isReconciling)
        ? GroupState.GROUP_STATE_REBALANCING
        : GroupState.GROUP_STATE_STABLE;
  }

  static GroupSummary summary(KeyedState state, String group, int offsets) {
    byte[] stored = state.groupRecord(group);
    StoredGroup record = stored == null ? null : StoredGroup.decode(stored);

    GroupSummary.Builder summary =
        GroupSummary.newBuilder()
            .setGroup(group)
            .setMemberCount(record == null ? 0 : record.memberCount())
            .setOffsetCount(offsets)
            .setState(state(record));
    if (record instanceof ClassicRecord classic) {
      summary.setClassic(ClassicMessages.details(classic));
    } else if (record instanceof GroupRecord known) {
      summary.setHadMembers(known.generation() > 0);
    }
    return summary.build();
  }

  static MembershipDescription membership(GroupSnapshot snapshot) {
    GroupRecord record = snapshot.record();
    DescribeGroupResponse.Builder description =
        DescribeGroupResponse.newBuilder()
            .setState(state(record))
            .setGeneration(record.generation())
            .setPaused(record.paused());
    Map<PartitionId, MembershipDescription.Owner> owners = new HashMap<>();
    if (!record.members().isEmpty()) {
      description.setAssignor(assignor(record));
    }
    for (Member member : record.members()) {
      member
          .held()
          .forEach((partition, held) ->
              owners.put(partition, new MembershipDescription.Owner(member.id(), held.revoking())));
      description.addMembers(
          GroupMember.newBuilder()
              .setMemberId(member.id())
              .setInstanceId(member.instanceId())
              .setClientId(member.clientId())
              .setHost(member.host())
              .setZone(member.zone())
              .addAllTopics(member.topics())
              .setTopicPattern(member.topicPattern())
              .setConnected(snapshot.connected().contains(member.id()))
              .setJoinedMillis(member.joinedMillis()));
    }
    return new MembershipDescription(description.build(), snapshot.subscribed(), owners);
  }

  private static Assignor assignor(GroupRecord record) {
    return switch (dev.funes.group.Assignor.chosenBy(record.members())) {
      case BALANCED -> Assignor.ASSIGNOR_BALANCED;
      case RANGE -> Assignor.ASSIGNOR_RANGE;
      case RACK -> Assignor.ASSIGNOR_RACK;
    };
  }
}
