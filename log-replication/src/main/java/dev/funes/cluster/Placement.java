package dev.funes.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The desired replicas and leader of each Raft group, and the Raft group of each partition and
 * consumer group. Metadata commands move replicas and partitions, but a consumer group never
 * changes its Raft group. Immutable; {@link ClusterView#placement} returns the current value.
 *
 * @param clusterId the cluster's name, which must not change while its data is kept
 * @param nodes all nodes, sorted by id; at most {@value #NODES_MAX}
 * @param replicationFactor the replicas per data Raft group, from 1 to the number of nodes
 * @param dataRaftGroupCount 1 or more; never decreases
 * @param dataReplicas the {@code replicationFactor} distinct nodes of each data Raft group, the
 *     preferred leader first
 * @param partitions the Raft group of each partition
 * @param growth the Raft groups that are being added
 */
public record Placement(
    String clusterId,
    List<NodeEndpoint> nodes,
    int replicationFactor,
    int dataRaftGroupCount,
    Map<RaftGroupId, List<NodeId>> dataReplicas,
    PartitionPlacement partitions,
    RaftGroupGrowth growth) {

  public static final int REPLICATION_FACTOR_DEFAULT = 3;

  /** Every node samples every other one, so idle work grows with the square of this number. */
  public static final int NODES_MAX = 128;

  public static final int REPLICATION_FACTOR_MAX = 7;

  public Placement {
    if (clusterId.isBlank()) {
      throw new IllegalArgumentException("cluster must have a name");
    }
    nodes = nodes.stream().sorted(Comparator.comparing(NodeEndpoint::id)).toList();
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("nodes must not be empty");
    }
    if (nodes.size() > NODES_MAX) {
      throw new IllegalArgumentException(
          "a cluster has at most " + NODES_MAX + " nodes, had " + nodes.size());
    }
    requireUnique(nodes);
    if (replicationFactor < 1 || replicationFactor > nodes.size()) {
      throw new IllegalArgumentException(
          "replication-factor must be 1 to the number of nodes, "
              + nodes.size()
              + ", was "
              + replicationFactor);
    }
    if (partitions.highestRaftGroup() > dataRaftGroupCount - (growth.founding() ? 1 : 0)) {
      throw new IllegalArgumentException(
          "raft group " + partitions.highestRaftGroup() + " has partitions, but is not founded");
    }
    dataReplicas = checked(nodes, replicationFactor, dataRaftGroupCount, dataReplicas);
  }

  /** A placement in which everything is hashed. */
  public Placement(
      String clusterId,
      List<NodeEndpoint> nodes,
      int replicationFactor,
      int dataRaftGroupCount,
      Map<RaftGroupId, List<NodeId>> dataReplicas) {
    this(
        clusterId,
        nodes,
        replicationFactor,
        dataRaftGroupCount,
        dataReplicas,
        PartitionPlacement.hashed(dataRaftGroupCount),
        RaftGroupGrowth.NONE);
  }

  /** Creates the placement of a new cluster, with replicas and leaders assigned round-robin. */
  public Placement(
      String clusterId, List<NodeEndpoint> nodes, int replicationFactor, int dataRaftGroupCount) {
    this(
        clusterId,
        nodes,
        replicationFactor,
        dataRaftGroupCount,
        initialReplicas(nodes, replicationFactor, dataRaftGroupCount));
  }

  /** Returns a placement with the default number of data Raft groups. */
  public static Placement of(String clusterId, List<NodeEndpoint> nodes, int replicationFactor) {
    return new Placement(
        clusterId, nodes, replicationFactor, defaultDataRaftGroupCount(nodes.size()));
  }

  /** The default of {@code raft-groups}: one for each node to lead, and at least 3 (ADR 2). */
  public static int defaultDataRaftGroupCount(int nodeCount) {
    return Math.max(3, nodeCount);
  }

  public static Placement of(String clusterId, List<NodeEndpoint> nodes) {
    return of(clusterId, nodes, Math.min(REPLICATION_FACTOR_DEFAULT, Math.max(1, nodes.size())));
  }

  public List<RaftGroupId> raftGroups() {
    List<RaftGroupId> groups = new ArrayList<>();
    for (int value = 0; value <= dataRaftGroupCount; value++) {
      groups.add(new RaftGroupId(value));
    }
    return List.copyOf(groups);
  }

  public List<RaftGroupId> dataRaftGroups() {
    return raftGroups().subList(1, dataRaftGroupCount + 1);
  }

  /** The data Raft groups that store consumer groups, transactional ids and shared rows. */
  public List<RaftGroupId> hashedRaftGroups() {
    return dataRaftGroups().subList(0, partitions.hashedCount());
  }

  /** The data Raft groups, without one that is being founded. */
  public List<RaftGroupId> readyRaftGroups() {
    return dataRaftGroups().subList(0, readyRaftGroupCount());
  }

  public int readyRaftGroupCount() {
    return dataRaftGroupCount - (growth.founding() ? 1 : 0);
  }

  /** True for an added Raft group that has not had a leader yet. */
  public boolean isFounding(RaftGroupId group) {
    return growth.founding() && group.value() == dataRaftGroupCount;
  }

  /** Raft groups that this node replicates, the metadata Raft group first. */
  public List<RaftGroupId> raftGroupsOf(NodeId node) {
    return raftGroups().stream().filter(group -> replicas(group).contains(node)).toList();
  }

  /** Data Raft groups that are placed on this node. */
  public List<RaftGroupId> dataRaftGroupsOf(NodeId node) {
    return dataRaftGroups().stream().filter(group -> replicas(group).contains(node)).toList();
  }

  /** Nodes that replicate this Raft group, the preferred leader first. */
  public List<NodeId> replicas(RaftGroupId group) {
    require(group);
    if (group.isMetadata()) {
      return nodes.stream().map(NodeEndpoint::id).toList();
    }
    List<NodeId> replicas = dataReplicas.get(group);
    if (replicas == null) {
      throw new IllegalStateException("expected replicas of raft group " + group);
    }
    return replicas;
  }

  /** The replica that should lead when it can, so that leaders are spread evenly. */
  public NodeId preferredLeader(RaftGroupId group) {
    return replicas(group).getFirst();
  }

  /**
   * The Raft group that stores a partition of the same view. For a partition that is deleted or
   * newer than the view, the result is some data Raft group; see {@link ClusterView#isNewer}.
   */
  public RaftGroupId raftGroupOf(PartitionId partition) {
    return new RaftGroupId(partitions.raftGroupOf(partition.topicId(), partition.partition()));
  }

  public PartitionMoves moves() {
    return partitions.moves();
  }

  /** Returns the Raft group that stores a consumer group and its offsets. */
  public RaftGroupId raftGroupOfConsumerGroup(String group) {
    return new RaftGroupId(partitions.raftGroupOf(group));
  }

  /** The Raft group whose leader coordinates a transactional id. */
  public RaftGroupId raftGroupOfTransactionalId(String id) {
    return raftGroupOfConsumerGroup(id);
  }

  public @Nullable NodeEndpoint node(NodeId id) {
    for (NodeEndpoint node : nodes) {
      if (node.id().equals(id)) {
        return node;
      }
    }
    return null;
  }

  /** Adds a node, or replaces the one with its id. */
  public Placement with(NodeEndpoint node) {
    List<NodeEndpoint> changed = new ArrayList<>(nodes);
    changed.removeIf(other -> other.id().equals(node.id()));
    changed.add(node);
    return withNodes(changed);
  }

  /**
   * Removes a node.
   *
   * @throws IllegalArgumentException if a data Raft group is placed on it
   */
  public Placement without(NodeId node) {
    return withNodes(nodes.stream().filter(other -> !other.id().equals(node)).toList());
  }

  private Placement withNodes(List<NodeEndpoint> changed) {
    return new Placement(
        clusterId,
        changed,
        replicationFactor,
        dataRaftGroupCount,
        dataReplicas,
        partitions,
        growth);
  }

  public Placement withPartitions(PartitionPlacement changed) {
    return new Placement(
        clusterId, nodes, replicationFactor, dataRaftGroupCount, dataReplicas, changed, growth);
  }

  /** Replaces the data Raft groups, whose number may increase. */
  public Placement withGrowth(Map<RaftGroupId, List<NodeId>> replicas, RaftGroupGrowth changed) {
    return new Placement(
        clusterId, nodes, replicationFactor, replicas.size(), replicas, partitions, changed);
  }

  /**
   * Places a data Raft group on these nodes, the preferred leader first.
   *
   * @throws IllegalArgumentException unless they are {@code replicationFactor} distinct nodes of
   *     the cluster
   */
  public Placement withReplicas(RaftGroupId group, List<NodeId> replicas) {
    require(group);
    if (group.isMetadata()) {
      throw new IllegalArgumentException("the metadata raft group is on every node");
    }
    Map<RaftGroupId, List<NodeId>> changed = new TreeMap<>(dataReplicas);
    changed.put(group, replicas);
    return withGrowth(changed, growth);
  }

  private static Map<RaftGroupId, List<NodeId>> initialReplicas(
      List<NodeEndpoint> nodes, int replicationFactor, int dataRaftGroupCount) {
    List<NodeId> ids = nodes.stream().map(NodeEndpoint::id).sorted().toList();
    Map<RaftGroupId, List<NodeId>> initial = new TreeMap<>();
    // Tolerate invalid arguments here; the canonical constructor reports them.
    int replicas = Math.min(replicationFactor, ids.size());
    for (int value = 1; value <= dataRaftGroupCount && replicas > 0; value++) {
      List<NodeId> of = new ArrayList<>();
      for (int i = 0; i < replicas; i++) {
        of.add(ids.get((value - 1 + i) % ids.size()));
      }
      initial.put(new RaftGroupId(value), of);
    }
    return initial;
  }

  private static Map<RaftGroupId, List<NodeId>> checked(
      List<NodeEndpoint> nodes,
      int replicationFactor,
      int dataRaftGroupCount,
      Map<RaftGroupId, List<NodeId>> dataReplicas) {
    if (dataReplicas.size() != dataRaftGroupCount) {
      throw new IllegalArgumentException(
          "expected the replicas of %d data raft groups, had %d"
              .formatted(dataRaftGroupCount, dataReplicas.size()));
    }
    Set<NodeId> known = new HashSet<>();
    nodes.forEach(node -> known.add(node.id()));
    TreeMap<RaftGroupId, List<NodeId>> checked = new TreeMap<>();
    dataReplicas.forEach((group, replicas) -> {
      if (group.isMetadata() || group.value() > dataRaftGroupCount) {
        throw new IllegalArgumentException(
            "data raft group must be 1 to " + dataRaftGroupCount + ", was " + group);
      }
      requireReplicas(group, replicas, known, replicationFactor);
      checked.put(group, List.copyOf(replicas));
    });
    return Collections.unmodifiableSortedMap(checked);
  }

  private static void requireReplicas(
      RaftGroupId group, List<NodeId> replicas, Set<NodeId> known, int replicationFactor) {
    if (replicas.size() != replicationFactor || Set.copyOf(replicas).size() != replicas.size()) {
      throw new IllegalArgumentException(
          "raft group %s must have %d different replicas, had %s"
              .formatted(group, replicationFactor, replicas));
    }
    for (NodeId replica : replicas) {
      if (!known.contains(replica)) {
        throw new IllegalArgumentException(
            "raft group "
                + group
                + " is placed on node "
                + replica
                + ", which is not in the cluster");
      }
    }
  }

  private void require(RaftGroupId group) {
    if (group.value() > dataRaftGroupCount) {
      throw new IllegalArgumentException(
          "raft group must be 0 to " + dataRaftGroupCount + ", was " + group);
    }
  }

  private static void requireUnique(List<NodeEndpoint> nodes) {
    Set<NodeId> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    for (NodeEndpoint node : nodes) {
      if (!ids.add(node.id())) {
        throw new IllegalArgumentException("node id " + node.id() + " is listed twice");
      }
      if (!addresses.add(node.clientAddress())) {
        throw new IllegalArgumentException("address " + node.clientAddress() + " is listed twice");
      }
      if (!addresses.add(node.raftAddress())) {
        throw new IllegalArgumentException("address " + node.raftAddress() + " is listed twice");
      }
    }
  }
}
