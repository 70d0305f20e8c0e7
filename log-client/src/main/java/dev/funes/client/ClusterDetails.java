package dev.funes.client;

import java.util.List;

/** A cluster, as returned by {@link Admin#describeClusterWithDetails}. Immutable. */
public final class ClusterDetails {
  private final ClusterDescription description;
  private final int featureLevel;
  private final List<NodeDetails> nodes;

  /** Copies the list. */
  public ClusterDetails(ClusterDescription description, int featureLevel, List<NodeDetails> nodes) {
    this.description = description;
    this.featureLevel = featureLevel;
    this.nodes = List.copyOf(nodes);
  }

  /** Returns the cluster's nodes, Raft groups and health. */
  public ClusterDescription description() {
    return description;
  }

  /** Returns the cluster's feature level; see {@link Admin#upgradeCluster}. */
  public int featureLevel() {
    return featureLevel;
  }

  /** Returns the details of each node, in the order of {@link ClusterDescription#nodes}. */
  public List<NodeDetails> nodes() {
    return nodes;
  }
}
