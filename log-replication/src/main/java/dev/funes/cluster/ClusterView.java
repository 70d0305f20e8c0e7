package dev.funes.cluster;

import dev.funes.security.SecurityView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the cluster metadata. Each change creates a new view, which shares all
 * that is unchanged with the previous one.
 */
public final class ClusterView {

  private final Placement placement;
  private final ClusterMembers members;
  private final TopicIndex index;
  private final long lastTopicId;
  private final long version;
  private final int featureLevel;
  private final SecurityView security;

  /** Null unless the view is the result of {@link #withOnly}. */
  private final @Nullable Predicate<String> visible;

  private ClusterView(
      Placement placement,
      ClusterMembers members,
      TopicIndex index,
      long lastTopicId,
      long version,
      int featureLevel,
      SecurityView security,
      @Nullable Predicate<String> visible) {
    this.placement = placement;
    this.members = members;
    this.index = index;
    this.lastTopicId = lastTopicId;
    this.version = version;
    this.featureLevel = featureLevel;
    this.security = security;
    this.visible = visible;
  }

  /** A new cluster: no topics, version 0. */
  public static ClusterView empty(Placement placement) {
    return of(
        placement, ClusterMembers.NONE, List.of(), 0, 0, AppliedLevel.NONE, SecurityView.EMPTY);
  }

  /**
   * Restores a stored view.
   *
   * @throws IllegalArgumentException if two topics share a name or an id
   */
  public static ClusterView of(
      Placement placement,
      ClusterMembers members,
      Collection<Topic> topics,
      long lastTopicId,
      long version,
      int featureLevel,
      SecurityView security) {
    TopicIndex index = TopicIndex.EMPTY;
    for (Topic topic : topics) {
      if (index.byName.containsKey(topic.name())) {
        throw new IllegalArgumentException("topic " + topic.name() + " is duplicated");
      }
      if (index.byId.containsKey(topic.topicId())) {
        throw new IllegalArgumentException("topic id " + topic.topicId() + " is duplicated");
      }
      if (topic.topicId() > lastTopicId) {
        throw new IllegalArgumentException(
            "topic id "
                + topic.topicId()
                + " is greater than the last assigned id, "
                + lastTopicId);
      }
      index = index.with(topic, placement);
    }
    return new ClusterView(
        placement, members, index, lastTopicId, version, featureLevel, security, null);
  }

  /** The next version, with this placement and these members. */
  public ClusterView with(Placement changed, ClusterMembers changedMembers) {
    return new ClusterView(
        changed,
        changedMembers,
        index.moved(placement, changed),
        lastTopicId,
        version + 1,
        featureLevel,
        security,
        visible);
  }

  /** Returns the next version, in which this topic is added or replaces the one with its id. */
  public ClusterView with(Topic topic) {
    return with(topic, null);
  }

  /** Like {@link #with(Topic)}, with the node that should lead a new topic's first partition. */
  public ClusterView with(Topic topic, @Nullable NodeId leader) {
    Topic sameName = index.byName.get(topic.name());
    if (sameName != null && sameName.topicId() != topic.topicId()) {
      throw new IllegalArgumentException(
          "topic " + topic.name() + " already exists with a different id");
    }
    Topic former = index.byId.get(topic.topicId());
    boolean addsPartitions = former == null || former.partitionCount() < topic.partitionCount();
    Placement placed =
        addsPartitions && AppliedLevel.storesPlacement(featureLevel)
            ? PartitionSpread.place(this, topic, leader)
            : placement;
    TopicIndex others = former == null ? index : index.without(former, placement);
    return new ClusterView(
        placed,
        members,
        others.with(topic, placed),
        Math.max(lastTopicId, topic.topicId()),
        version + 1,
        featureLevel,
        security,
        visible);
  }

  /** The next version, without this topic. */
  public ClusterView without(Topic topic) {
    if (!topic.equals(index.byName.get(topic.name()))) {
      return with(placement, members);
    }
    return new ClusterView(
        placement.withPartitions(placement.partitions().without(topic.topicId())),
        members,
        index.without(topic, placement),
        lastTopicId,
        version + 1,
        featureLevel,
        security,
        visible);
  }

  /** The next version, at this feature level. */
  public ClusterView withFeatureLevel(int level) {
    return new ClusterView(
        placement, members, index, lastTopicId, version + 1, level, security, visible);
  }

  /** The next version, with these users, access rules and quotas. */
  public ClusterView with(SecurityView changed) {
    return new ClusterView(
        placement, members, index, lastTopicId, version + 1, featureLevel, changed, visible);
  }

  /**
   * The same version, without the topics whose names do not match. A name is tested once, by the
   * thread that first reads its topic.
   */
  public ClusterView withOnly(Predicate<String> names) {
    Predicate<String> both = visible == null ? names : visible.and(names);
    Map<String, Boolean> tested = new ConcurrentHashMap<>();
    return new ClusterView(
        placement,
        members,
        index,
        lastTopicId,
        version,
        featureLevel,
        security,
        name -> tested.computeIfAbsent(name, both::test));
  }

  /**
   * Returns the topics that were created, changed, moved or deleted, in the order of their ids. The
   * cost follows their number. If a snapshot was installed in between, all topics are listed.
   */
  public List<TopicChange> changesSince(ClusterView earlier) {
    Set<Long> ids = new TreeSet<>(index.byId.changedKeys(earlier.index.byId));
    ids.addAll(index.movedIds(earlier.placement, placement));
    return ids.stream()
        .map(id -> new TopicChange(earlier.topic(id), topic(id)))
        .filter(change -> change.before() != null || change.after() != null)
        .toList();
  }

  /** The cluster's {@link FeatureLevel}. It never decreases. */
  public int featureLevel() {
    return featureLevel;
  }

  /** The users, access rules and quotas. */
  public SecurityView security() {
    return security;
  }

  /** Returns the desired placement of the Raft groups. */
  public Placement placement() {
    return placement;
  }

  public ClusterMembers members() {
    return members;
  }

  /**
   * Returns a one-line reason why a node cannot have this duty, or null if it can.
   *
   * @param node need not be a member of the cluster
   */
  public @Nullable String dutyProblem(NodeId node, NodeDuty duty) {
    if (placement.node(node) == null) {
      return "node " + node + " is not in the cluster";
    }
    if (duty instanceof NodeDuty.Replaced(NodeId successor)) {
      if (successor.equals(node) || placement.node(successor) == null) {
        return "node " + successor + " cannot be the successor of node " + node;
      }
      if (!members.duty(successor).isActive()) {
        return "node " + successor + " is itself being drained or replaced";
      }
    }
    ClusterMembers changed = members.withDuty(node, duty);
    long active =
        placement.nodes().stream().filter(each -> changed.duty(each.id()).isActive()).count();
    if (!duty.isActive() && active < placement.replicationFactor()) {
      return "without node %s, only %d nodes would remain for data raft groups, but the replication factor is %d; add a node first"
          .formatted(node, active, placement.replicationFactor());
    }
    return null;
  }

  public @Nullable Topic topic(String name) {
    return ifVisible(index.byName.get(name));
  }

  public @Nullable Topic topic(long topicId) {
    return ifVisible(index.byId.get(topicId));
  }

  private @Nullable Topic ifVisible(@Nullable Topic topic) {
    return topic == null || visible == null || visible.test(topic.name()) ? topic : null;
  }

  /** True if the partition can only have been created after this view. */
  public boolean isNewer(PartitionId partition) {
    Topic topic = topic(partition.topicId());
    return topic == null
        ? partition.topicId() > lastTopicId
        : !topic.hasPartition(partition.partition());
  }

  /** All topics in the order of their names. */
  public Collection<Topic> topics() {
    return visible == null ? index.sorted.values() : topicsFrom("").toList();
  }

  /** The topics from this name on, in the order of their names. The stream is lazy. */
  public Stream<Topic> topicsFrom(String name) {
    return index.sorted.from(name).filter(topic -> ifVisible(topic) != null);
  }

  /** The topics that have this schema subject, in the order of their names. */
  public List<Topic> topicsOfSubject(String subject) {
    return index.bySubject.get(subject).values().stream()
        .filter(topic -> ifVisible(topic) != null)
        .toList();
  }

  /** The partitions of all topics that this Raft group has. */
  public Stream<PartitionId> partitionsOf(RaftGroupId group) {
    return topics().stream()
        .flatMap(Topic::partitions)
        .filter(partition -> placement.raftGroupOf(partition).equals(group));
  }

  /** Returns the highest topic id ever assigned, including to deleted topics, or 0. */
  public long lastTopicId() {
    return lastTopicId;
  }

  /** Grows by one with every change. */
  public long version() {
    return version;
  }

  /** Returns the total number of partitions in all topics. */
  public int partitionCount() {
    return visible == null
        ? index.partitionCount()
        : topicsFrom("").mapToInt(Topic::partitionCount).sum();
  }

  public int partitionCount(RaftGroupId group) {
    return visible == null ? index.partitionCount(group) : (int) partitionsOf(group).count();
  }

  @Override
  public String toString() {
    return "ClusterView[version "
        + version
        + ", topics "
        + topicsFrom("").map(Topic::name).toList()
        + "]";
  }
}
