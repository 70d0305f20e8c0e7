package dev.funes.replication.data;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.replication.CompactionLimits;
import dev.funes.replication.ReplicaLimits;
import dev.funes.time.ClusterTime;
import java.nio.file.Path;
import java.time.InstantSource;

/**
 * The configuration of a node's replicas.
 *
 * @param endpoint this node's id and addresses
 * @param placement the initial placement of a new cluster, the same on every node. The metadata
 *     Raft group stores the current one
 * @param data the node's data directory, which is created if necessary
 * @param clock stamps entries and expires data while this node leads, and times its checkpoints
 * @param founding true on the first start of a node of a new cluster. Only then may a missing
 *     replica be created with the placement's voters. A joining or restarting node creates it empty
 *     and waits for the leader to add it
 * @param hasObjectStore false if the node cannot upload or read the segments of tiered topics
 */
public record ReplicaConfig(
    NodeEndpoint endpoint,
    Placement placement,
    Path data,
    ReplicaLimits limits,
    ClusterTime clock,
    boolean founding,
    CompactionLimits compaction,
    boolean hasObjectStore) {

  public ReplicaConfig {
    if (founding && !endpoint.equals(placement.node(endpoint.id()))) {
      throw new IllegalArgumentException("node " + endpoint.id() + " is not in the configuration");
    }
  }

  /** A node with the default limits for compaction, and without an object store. */
  public ReplicaConfig(
      NodeEndpoint endpoint,
      Placement placement,
      Path data,
      ReplicaLimits limits,
      InstantSource clock,
      boolean founding) {
    this(
        endpoint,
        placement,
        data,
        limits,
        ClusterTime.of(clock),
        founding,
        CompactionLimits.DEFAULTS,
        false);
  }

  /** Configures a founding node of a new cluster. */
  public ReplicaConfig(
      NodeId self, Placement placement, Path data, ReplicaLimits limits, InstantSource clock) {
    this(endpoint(self, placement), placement, data, limits, clock, true);
  }

  private static NodeEndpoint endpoint(NodeId self, Placement placement) {
    NodeEndpoint endpoint = placement.node(self);
    if (endpoint == null) {
      throw new IllegalArgumentException("node " + self + " is not in the configuration");
    }
    return endpoint;
  }

  public NodeId self() {
    return endpoint.id();
  }
}
