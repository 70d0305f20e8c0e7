package dev.funes.broker.group;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ConsumerProtocol;
import dev.funes.proto.v1.ClassicGroup;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupMember;
import dev.funes.proto.v1.GroupState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.IntStream;

/** Converts classic groups to messages. */
final class ClassicMessages {
  private ClassicMessages() {}

  static GroupState state(ClassicRecord record) {
    return switch (record.phase()) {
      case EMPTY -> GroupState.GROUP_STATE_EMPTY;
      case PREPARING, COMPLETING -> GroupState.GROUP_STATE_REBALANCING;
      case STABLE -> GroupState.GROUP_STATE_STABLE;
    };
  }

  static ClassicGroup details(ClassicRecord record) {
    return ClassicGroup.newBuilder()
        .setProtocolType(record.protocolType())
        .setProtocol(record.protocol())
        .setAwaitingAssignment(record.phase() == ClassicRecord.Phase.COMPLETING)
        .build();
  }

  static MembershipDescription membership(ClassicRecord record, ClusterView view) {
    DescribeGroupResponse.Builder description =
        DescribeGroupResponse.newBuilder()
            .setState(state(record))
            .setGeneration(record.generation())
            .setClassic(details(record));
    Set<String> subscribed = new HashSet<>();
    Map<PartitionId, MembershipDescription.Owner> owners = new HashMap<>();
    for (ClassicMember member : record.members()) {
      SortedSet<String> topics =
          ConsumerProtocol.topics(record.protocolType(), member.metadata(record.protocol()));
      subscribed.addAll(topics);
      description.addMembers(
          GroupMember.newBuilder()
              .setMemberId(member.id())
              .setInstanceId(member.instanceId())
              .setClientId(member.clientId())
              .setHost(member.host())
              .addAllTopics(topics)
              .setConnected(true)
              .setJoinedMillis(member.joinedMillis()));
      for (var assigned : ConsumerProtocol.partitions(record.protocolType(), member.assignment())) {
        Topic topic = view.topic(assigned.topic());
        if (topic != null && topic.hasPartition(assigned.partition())) {
          owners.put(
              topic.partition(assigned.partition()),
              new MembershipDescription.Owner(member.id(), false));
        }
      }
    }
    Set<PartitionId> partitions = new HashSet<>(owners.keySet());
    for (String name : subscribed) {
      Topic topic = view.topic(name);
      if (topic != null) {
        IntStream.range(0, topic.partitionCount())
            .mapToObj(topic::partition)
            .forEach(partitions::add);
      }
    }
    return new MembershipDescription(description.build(), partitions, owners);
  }
}
