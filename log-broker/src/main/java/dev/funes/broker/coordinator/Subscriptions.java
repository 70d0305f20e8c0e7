package dev.funes.broker.coordinator;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.group.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** What members subscribe to, of the topics that there are at one moment. One thread. */
final class Subscriptions {
  private record Subscription(SortedSet<String> topics, String pattern) {}

  private final ClusterView view;
  private final Map<Subscription, Set<Long>> found = new HashMap<>();
  private final Map<RaftGroupId, Set<String>> zones = new HashMap<>();

  Subscriptions(ClusterView view) {
    this.view = view;
  }

  /** Names of the topics that were created, deleted or given more partitions. */
  static Set<String> changedNames(ClusterView former, ClusterView view) {
    Set<String> names = new HashSet<>();
    view.topics().stream()
        .filter(topic -> !has(former, topic.partition(topic.partitionCount() - 1)))
        .forEach(topic -> names.add(topic.name()));
    former.topics().stream()
        .filter(topic -> view.topic(topic.topicId()) == null)
        .forEach(topic -> names.add(topic.name()));
    return names;
  }

  ClusterView view() {
    return view;
  }

  /** Ids of the topics that a member reads. */
  Set<Long> topicIds(Member member) {
    return found.computeIfAbsent(
        new Subscription(member.topics(), member.topicPattern()),
        subscription -> {
          Set<Long> ids = new HashSet<>();
          subscription.topics.stream()
              .map(view::topic)
              .filter(Objects::nonNull)
              .forEach(topic -> ids.add(topic.topicId()));
          if (!subscription.pattern.isEmpty()) {
            TopicPattern pattern = TopicPattern.of(subscription.pattern);
            view.topics().stream()
                .filter(topic -> pattern.matches(topic.name()))
                .forEach(topic -> ids.add(topic.topicId()));
          }
          return Set.copyOf(ids);
        });
  }

  /** Everything that anyone of them reads. */
  List<Topic> topics(Iterable<Member> members) {
    Set<Set<Long>> seen = new HashSet<>();
    Set<Long> ids = new HashSet<>();
    for (Member member : members) {
      Set<Long> subscribed = topicIds(member);
      if (seen.add(subscribed)) {
        ids.addAll(subscribed);
      }
    }
    return view.topics().stream().filter(topic -> ids.contains(topic.topicId())).toList();
  }

  /** False for a topic that was deleted; one that is too new for this view is not. */
  boolean mayExist(long topicId) {
    return topicId > view.lastTopicId() || view.topic(topicId) != null;
  }

  /** False for a partition that was deleted, or that is too new for this view. */
  boolean knows(PartitionId partition) {
    return has(view, partition);
  }

  private static boolean has(ClusterView view, PartitionId partition) {
    Topic topic = view.topic(partition.topicId());
    return topic != null && topic.hasPartition(partition.partition());
  }

  /** Zones of the nodes that have a replica. */
  Set<String> zones(PartitionId partition) {
    Placement placement = view.placement();
    return zones.computeIfAbsent(
        placement.raftGroupOf(partition),
        group ->
            placement.replicas(group).stream()
                .map(placement::node)
                .filter(Objects::nonNull)
                .map(node -> node.zone())
                .filter(zone -> !zone.isEmpty())
                .collect(Collectors.toUnmodifiableSet()));
  }
}
