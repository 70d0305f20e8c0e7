package dev.funes.broker.group.coordinator;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.group.Member;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Resolves subscriptions against one view of the topics. Not thread-safe. */
final class MemberSubscriptions {
  private record Subscription(
      SortedSet<String> topics, String pattern, Predicate<String> visible) {}

  /** The topics that are visible to a member which has not contacted this node yet. */
  private record HeldTopics(ClusterView view, Set<Long> ids) implements Predicate<String> {
    @Override
    public boolean test(String name) {
      Topic topic = view.topic(name);
      return topic != null && ids.contains(topic.topicId());
    }
  }

  private final ClusterView view;
  private final Map<Subscription, Set<Long>> found;
  private final Function<String, @Nullable Predicate<String>> visibleTo;
  private final Map<RaftGroupId, Set<String>> zones;

  MemberSubscriptions(ClusterView view) {
    this(view, new HashMap<>(), new HashMap<>(), _ -> TopicVisibility.EVERY_TOPIC);
  }

  private MemberSubscriptions(
      ClusterView view,
      Map<Subscription, Set<Long>> found,
      Map<RaftGroupId, Set<String>> zones,
      Function<String, @Nullable Predicate<String>> visibleTo) {
    this.view = view;
    this.found = found;
    this.zones = zones;
    this.visibleTo = visibleTo;
  }

  /** The subscriptions of one group, whose patterns match only what each member may see. */
  MemberSubscriptions of(String group, TopicVisibility visibility) {
    return new MemberSubscriptions(view, found, zones, memberId -> visibility.of(group, memberId));
  }

  /** Names of the topics that were created, deleted or given more partitions. */
  static Set<String> changedNames(ClusterView former, ClusterView view) {
    return view.changesSince(former).stream()
        .filter(change ->
            change.before() == null
                || change.after() == null
                || change.before().partitionCount() < change.after().partitionCount())
        .map(change -> change.topic().name())
        .collect(Collectors.toSet());
  }

  ClusterView view() {
    return view;
  }

  /** Returns the ids of the topics that the member subscribes to. */
  Set<Long> topicIds(Member member) {
    return found.computeIfAbsent(
        new Subscription(member.topics(), member.topicPattern(), visible(member)),
        subscription -> {
          Set<Long> ids = new HashSet<>();
          subscription.topics.stream()
              .map(view::topic)
              .filter(Objects::nonNull)
              .forEach(topic -> ids.add(topic.topicId()));
          if (!subscription.pattern.isEmpty()) {
            TopicPattern pattern = TopicPattern.ofAccepted(subscription.pattern);
            view.topics().stream()
                .filter(topic -> pattern.matches(topic.name()))
                .filter(topic -> subscription.visible.test(topic.name()))
                .forEach(topic -> ids.add(topic.topicId()));
          }
          return Set.copyOf(ids);
        });
  }

  private Predicate<String> visible(Member member) {
    Predicate<String> known =
        member.topicPattern().isEmpty()
            ? TopicVisibility.EVERY_TOPIC
            : visibleTo.apply(member.id());
    return known != null
        ? known
        : new HeldTopics(
            view,
            member.held().keySet().stream().map(PartitionId::topicId).collect(Collectors.toSet()));
  }

  /** Returns the topics that at least one of the members subscribes to. */
  List<Topic> topics(Iterable<Member> members) {
    Set<Set<Long>> seen = new HashSet<>();
    Set<Long> ids = new HashSet<>();
    for (Member member : members) {
      Set<Long> subscribed = topicIds(member);
      if (seen.add(subscribed)) {
        ids.addAll(subscribed);
      }
    }
    return ids.stream()
        .map(id -> Objects.requireNonNull(view.topic(id)))
        .sorted(Comparator.comparing(Topic::name))
        .toList();
  }

  /** Returns false only for a deleted topic, not for one that is newer than this view. */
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
