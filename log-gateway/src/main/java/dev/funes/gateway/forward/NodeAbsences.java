package dev.funes.gateway.forward;

import dev.funes.broker.Topology;
import dev.funes.broker.TopologyApi;
import dev.funes.cluster.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Measures for how long this node has seen other nodes not respond. Not thread-safe. */
public final class NodeAbsences {
  /** A longer pause between two observations means that this node was not running. */
  private static final long STEP_MILLIS_MAX = 3_000;

  private final int self;
  private final long goneMillis;
  private final Map<Integer, Long> absentMillis = new HashMap<>();
  private boolean sweeps;

  public NodeAbsences(int self, long goneMillis) {
    this.self = self;
    this.goneMillis = goneMillis;
  }

  /**
   * Returns the nodes that respond, and those of the owners that still serve their clients behind a
   * broken network path.
   */
  public static Set<Integer> present(Topology topology, Set<Integer> owners, TopologyApi api) {
    Set<Integer> present = new HashSet<>();
    topology.reachable().keySet().forEach(node -> present.add(node.value()));
    for (int owner : owners) {
      if (!present.contains(owner) && api.servesClients(new NodeId(owner))) {
        present.add(owner);
      }
    }
    return present;
  }

  /**
   * Records which nodes respond.
   *
   * @param owners the nodes that own queues
   * @param reachable includes this node
   * @param hasQuorum false if this node may be the one that is cut off
   * @param elapsedMillis since the previous call
   */
  public void observe(
      Set<Integer> owners, Set<Integer> reachable, boolean hasQuorum, long elapsedMillis) {
    sweeps = hasQuorum && Collections.min(reachable) == self;
    absentMillis
        .keySet()
        .removeIf(node -> !hasQuorum || reachable.contains(node) || !owners.contains(node));
    long step = Math.min(elapsedMillis, STEP_MILLIS_MAX);
    for (int node : owners) {
      if (hasQuorum && !reachable.contains(node)) {
        absentMillis.compute(node, (_, before) -> before == null ? 0 : before + step);
      }
    }
  }

  /** True if this node sweeps for the cluster: no node with a lower id responds. */
  boolean sweeps() {
    return sweeps;
  }

  public boolean isGone(int node) {
    return absentMillis.getOrDefault(node, -1L) >= goneMillis;
  }
}
