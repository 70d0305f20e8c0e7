package dev.funes.cluster;

import dev.funes.security.SecurityView;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the cluster metadata. Each change creates a new view. */
public final class ClusterView {

  private final Placement placement;
  private final ClusterMembers members;
  private final SortedMap<String, Topic> byName;
  private final Map<Long, Topic> byId;
  private final long lastTopicId;
  private final long version;
  private final int featureLevel;
  private final SecurityView security;
  private final int partitionCount;

  private ClusterView(
      Placement placement,
      ClusterMembers members,
      SortedMap<String, Topic> byName,
      long lastTopicId,
      long version,
      int featureLevel,
      SecurityView security) {
    this.placement = placement;
    this.members = members;
    this.byName = Collections.unmodifiableSortedMap(byName);
    this.lastTopicId = lastTopicId;
    this.version = version;
    this.featureLevel = featureLevel;
    this.security = security;
    Map<Long, Topic> ids = new HashMap<>();
    int partitions = 0;
    for (Topic topic : byName.values()) {
      if (ids.put(topic.topicId(), topic) != null) {
        throw new IllegalArgumentException("topic id " + topic.topicId() + " is duplicated");
      }
      if (topic.topicId() > lastTopicId) {
        throw new IllegalArgumentException(
            "topic id "
                + topic.topicId()
                + " is greater than the last assigned id, "
                + lastTopicId);
      }
      partitions += topic.partitionCount();
    }
    this.byId = ids;
    this.partitionCount = partitions;
  }

  /** A new cluster: no topics, version 0. */
  public static ClusterView empty(Placement placement) {
    return new ClusterView(
        placement,
        ClusterMembers.NONE,
        new TreeMap<>(),
        0,
        0,
        FeatureLevel.BASE,
        SecurityView.EMPTY);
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
    TreeMap<String, Topic> byName = new TreeMap<>();
    for (Topic topic : topics) {
      if (byName.put(topic.name(), topic) != null) {
        throw new IllegalArgumentException("topic " + topic.name() + " is duplicated");
      }
    }
    return new ClusterView(
        placement, members, byName, lastTopicId, version, featureLevel, security);
  }

  /** The next version, with this placement and these members. */
  public ClusterView with(Placement changed, ClusterMembers changedMembers) {
    return new ClusterView(
        changed, changedMembers, byName, lastTopicId, version + 1, featureLevel, security);
  }

  /** Returns the next version, in which this topic is added or replaces the one with its id. */
  public ClusterView with(Topic topic) {
    return with(topic, null);
  }

  /** Like {@link #with(Topic)}, with the node that should lead a new topic's first partition. */
  public ClusterView with(Topic topic, @Nullable NodeId leader) {
    Topic sameName = byName.get(topic.name());
    if (sameName != null && sameName.topicId() != topic.topicId()) {
      throw new IllegalArgumentException(
          "topic " + topic.name() + " already exists with a different id");
    }
    TreeMap<String, Topic> changed = new TreeMap<>(byName);
    Topic former = byId.get(topic.topicId());
    if (former != null) {
      changed.remove(former.name());
    }
    changed.put(topic.name(), topic);
    boolean addsPartitions = former == null || former.partitionCount() < topic.partitionCount();
    return new ClusterView(
        addsPartitions && featureLevel >= FeatureLevel.GROWTH
            ? PartitionSpread.place(placement, topics(), topic, leader)
            : placement,
        members,
        changed,
        Math.max(lastTopicId, topic.topicId()),
        version + 1,
        featureLevel,
        security);
  }

  /** The next version, without this topic. */
  public ClusterView without(Topic topic) {
    TreeMap<String, Topic> changed = new TreeMap<>(byName);
    Placement remaining =
        changed.remove(topic.name(), topic)
            ? placement.withPartitions(placement.partitions().without(topic.topicId()))
            : placement;
    return new ClusterView(
        remaining, members, changed, lastTopicId, version + 1, featureLevel, security);
  }

  /** The next version, at this feature level. */
  public ClusterView withFeatureLevel(int level) {
    return new ClusterView(placement, members, byName, lastTopicId, version + 1, level, security);
  }

  /** The next version, with these users, access rules and quotas. */
  public ClusterView with(SecurityView changed) {
    return new ClusterView(
        placement, members, byName, lastTopicId, version + 1, featureLevel, changed);
  }

  /** The same version, without the topics whose names do not match. */
  public ClusterView withOnly(Predicate<String> names) {
    TreeMap<String, Topic> kept = new TreeMap<>();
    topics().stream()
        .filter(topic -> names.test(topic.name()))
        .forEach(topic -> kept.put(topic.name(), topic));
    return kept.size() == byName.size()
        ? this
        : new ClusterView(placement, members, kept, lastTopicId, version, featureLevel, security);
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
    return byName.get(name);
  }

  public @Nullable Topic topic(long topicId) {
    return byId.get(topicId);
  }

  /** True if the partition can only have been created after this view. */
  public boolean isNewer(PartitionId partition) {
    Topic topic = byId.get(partition.topicId());
    return topic == null
        ? partition.topicId() > lastTopicId
        : !topic.hasPartition(partition.partition());
  }

  /** All topics in the order of their names. */
  public Collection<Topic> topics() {
    return byName.values();
  }

  /** The partitions of all topics that this Raft group has. */
  public Stream<PartitionId> partitionsOf(RaftGroupId group) {
    return byName.values().stream()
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
    return partitionCount;
  }

  @Override
  public String toString() {
    return "ClusterView[version " + version + ", topics " + byName.keySet() + "]";
  }
}
