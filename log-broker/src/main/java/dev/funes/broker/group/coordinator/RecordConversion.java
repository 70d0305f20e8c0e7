package dev.funes.broker.group.coordinator;

import static java.util.Objects.requireNonNull;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.group.Assignor;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMembership;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ConsumerProtocol;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OpaqueBytes;
import dev.funes.group.OwnedPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Converts a running group between its classic and native records. Every partition keeps its owner.
 */
final class RecordConversion {
  /** Kafka Streams needs its own assignor, even while a rebalance has left it without user data. */
  private static final String STREAMS_PROTOCOL = "stream";

  /**
   * These need no user data in an assignment, although librdkafka echoes that of the subscription.
   */
  private static final Set<String> STANDARD_PROTOCOLS =
      Set.of("range", "roundrobin", "sticky", "cooperative-sticky");

  private RecordConversion() {}

  /**
   * Returns the native record of the same version.
   *
   * @param view must have every topic that a member can know of
   * @throws GroupProblem if the coordinator cannot assign for these members
   */
  static GroupRecord toNative(String group, ClassicRecord record, ClusterView view) {

    if (!ConsumerProtocol.isUsedBy(record.protocolType())) {
      throw GroupProblem.cannotMigrate(group, "its members are not consumers");
    }
    Set<PartitionId> taken = new HashSet<>();
    Map<String, Set<PartitionId>> assigned = new HashMap<>();
    for (ClassicMember member : record.members()) {
      var assignment = ConsumerProtocol.assignment(member.assignment());
      if (assignment == null
          || (assignment.hasUserData() && !STANDARD_PROTOCOLS.contains(record.protocol()))
          || subscription(member) == null) {
        throw GroupProblem.cannotMigrate(group, "its assignor exchanges data of its own");
      }
      Set<PartitionId> partitions = ids(assignment.partitions(), view);
      if (partitions.stream().anyMatch(taken::contains)) {
        throw GroupProblem.cannotMigrate(group, "its assignor gives a partition to two members");
      }
      taken.addAll(partitions);
      assigned.put(member.id(), partitions);
    }
    List<Member> members = new ArrayList<>();
    for (ClassicMember member : record.members()) {
      var subscription = requireNonNull(subscription(member));
      // A cooperative member may still consume what it reported in its last join.
      Set<PartitionId> owned = ids(subscription.owned(), view);
      owned.removeAll(taken);
      taken.addAll(owned);
      boolean interrupted = record.phase() != ClassicRecord.Phase.STABLE || !owned.isEmpty();
      owned.addAll(requireNonNull(assigned.get(member.id())));
      SortedMap<PartitionId, OwnedPartition> held = new TreeMap<>();
      owned.forEach(each -> held.put(each, new OwnedPartition(record.generation(), false)));
      members.add(
          nativeMember(member, subscription)
              .withHeld(held)
              .withClassic(
                  new ClassicMembership(record.generation(), interrupted, member.protocols())));
    }
    return new GroupRecord(record.version(), record.generation(), false, 0, members, null);
  }

  /**
   * Returns the next record of a group whose members are all classic and in its generation. It
   * starts a rebalance, in which they elect a leader and use their own assignor again.
   */
  static ClassicRecord toClassic(GroupRecord record, ClusterView view) {
    List<ClassicMember> members =
        record.members().stream()
            .map(member ->
                new ClassicMember(
                    member.id(),
                    member.instanceId(),
                    member.clientId(),
                    member.host(),
                    member.sessionTimeoutMillis(),
                    member.rebalanceTimeoutMillis(),
                    member.joinedMillis(),
                    requireNonNull(member.classic()).protocols(),
                    assignment(member, view)))
            .toList();
    return new ClassicRecord(
        record.version() + 1,
        Math.toIntExact(record.generation()),
        ClassicRecord.Phase.PREPARING,
        ConsumerProtocol.TYPE,
        commonProtocols(record.members()).getFirst(),
        "",
        0,
        members);
  }

  /** The protocols that all classic members support. There must be such a member. */
  static List<String> commonProtocols(List<Member> members) {
    return members.stream()
        .filter(Member::isClassic)
        .map(member -> requireNonNull(member.classic()).protocolNames())
        .reduce((common, next) -> common.stream().filter(next::contains).toList())
        .orElseThrow();
  }

  /** Returns null unless the coordinator can assign for this member. */
  static ConsumerProtocol.@Nullable Subscription subscription(ClassicMember member) {
    return member.protocols().isEmpty()
            || member.protocols().getFirst().name().equals(STREAMS_PROTOCOL)
        ? null
        : ConsumerProtocol.subscription(member.protocols().getFirst().metadata());
  }

  /** Returns the member without partitions and in no generation. */
  static Member nativeMember(ClassicMember member, ConsumerProtocol.Subscription subscription) {
    SortedSet<String> topics = new TreeSet<>(subscription.topics());
    topics.removeIf(name -> TopicName.problem(name) != null);
    boolean range = member.protocols().getFirst().name().equals("range");
    return new Member(
        member.id(),
        member.instanceId(),
        member.clientId(),
        member.host(),
        "",
        topics,
        "",
        range ? Assignor.RANGE : Assignor.BALANCED,
        member.sessionTimeoutMillis(),
        member.rebalanceTimeoutMillis(),
        member.joinedMillis(),
        new TreeMap<>(),
        new ClassicMembership(0, false, member.protocols()));
  }

  /** The partitions that a classic member may consume, and can commit in its generation. */
  static OpaqueBytes assignment(Member member, ClusterView view) {
    int generation = requireNonNull(member.classic()).generation();
    List<ConsumerProtocol.Partition> partitions = new ArrayList<>();
    member
        .held()
        .forEach((partition, held) -> {
          Topic topic = view.topic(partition.topicId());
          if (topic != null && !held.revoking() && held.grantedGeneration() <= generation) {
            partitions.add(new ConsumerProtocol.Partition(topic.name(), partition.partition()));
          }
        });
    return ConsumerProtocol.encodeAssignment(partitions);
  }

  /** Leaves out partitions that do not exist. */
  static Set<PartitionId> ids(List<ConsumerProtocol.Partition> partitions, ClusterView view) {
    Set<PartitionId> ids = new HashSet<>();
    for (ConsumerProtocol.Partition each : partitions) {
      Topic topic = view.topic(each.topic());
      if (topic != null && topic.hasPartition(each.partition())) {
        ids.add(topic.partition(each.partition()));
      }
    }
    return ids;
  }
}
