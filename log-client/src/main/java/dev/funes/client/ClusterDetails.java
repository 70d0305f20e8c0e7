package dev.funes.client;

import java.util.List;
import java.util.Optional;

/** A cluster, as returned by {@link Admin#describeClusterWithDetails}. Immutable. */
public final class ClusterDetails {
  private final ClusterDescription description;
  private final int featureLevel;
  private final String uuid;
  private final List<Integer> removedNodes;
  private final List<NodeDetails> nodes;
  private final List<Integer> metadataListeners;

  /** Copies the list. */
  public ClusterDetails(ClusterDescription description, int featureLevel, List<NodeDetails> nodes) {
    this(description, featureLevel, nodes, List.of(), "", List.of());
  }

  ClusterDetails(
      ClusterDescription description,
      int featureLevel,
      List<NodeDetails> nodes,
      List<Integer> metadataListeners,
      String uuid,
      List<Integer> removedNodes) {
    this.removedNodes = List.copyOf(removedNodes);
    this.uuid = uuid;
    this.description = description;
    this.featureLevel = featureLevel;
    this.nodes = List.copyOf(nodes);
    this.metadataListeners = List.copyOf(metadataListeners);
  }

  /** Returns the cluster's nodes, Raft groups and health. */
  public ClusterDescription description() {
    return description;
  }

  /**
   * Returns what distinguishes the cluster from others with the same name, such as a restored copy.
   * Empty below feature level 6.
   */
  public Optional<String> uuid() {
    return uuid.isEmpty() ? Optional.empty() : Optional.of(uuid);
  }

  /** Returns the cluster's feature level; see {@link Admin#upgradeCluster}. */
  public int featureLevel() {
    return featureLevel;
  }

  /**
   * Returns the ids of the nodes that replicate the metadata without voting on it. Empty if the
   * metadata Raft group has no leader.
   */
  public List<Integer> metadataListeners() {
    return metadataListeners;
  }

  /** Returns the details of each node, in the order of {@link ClusterDescription#nodes}. */
  public List<NodeDetails> nodes() {
    return nodes;
  }

  /** Returns the ids of removed nodes, which cannot be used again. */
  public List<Integer> removedNodes() {
    return removedNodes;
  }
}
