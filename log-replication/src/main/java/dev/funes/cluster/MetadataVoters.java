package dev.funes.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Chooses the nodes that vote on the metadata (ADR 86). The other nodes are listeners. */
public final class MetadataVoters {

  public static final int VOTERS_MAX = 5;

  /** The most founders that all start as voters. It is part of how a Raft log begins. */
  public static final int NODES_WITHOUT_LISTENERS_MAX = 7;

  private MetadataVoters() {}

  /** Returns the desired voters in the order of their ids. */
  public static List<NodeId> of(ClusterView view) {
    return of(view.placement().nodes(), view.members());
  }

  static List<NodeId> of(List<NodeEndpoint> nodes, ClusterMembers members) {
    if (nodes.size() <= VOTERS_MAX) {
      return ids(nodes);
    }
    List<NodeEndpoint> candidates = new ArrayList<>(nodes);
    List<NodeEndpoint> chosen = new ArrayList<>();
    Comparator<NodeEndpoint> preference =
        Comparator.<NodeEndpoint>comparingInt(node -> rank(members.duty(node.id())))
            .thenComparingLong(node -> countInZone(chosen, node.zone()))
            .thenComparing(NodeEndpoint::id);
    while (chosen.size() < VOTERS_MAX) {
      NodeEndpoint best = Collections.min(candidates, preference);
      candidates.remove(best);
      chosen.add(best);
    }
    return ids(chosen);
  }

  /** Returns the first voters of a new cluster. Every configuration file gives the same result. */
  public static List<NodeId> founders(Placement placement) {
    List<NodeId> all = ids(placement.nodes());
    return all.size() <= NODES_WITHOUT_LISTENERS_MAX ? all : all.subList(0, VOTERS_MAX);
  }

  private static int rank(NodeDuty duty) {
    return switch (duty) {
      case NodeDuty.Active() -> 0;
      case NodeDuty.Drained() -> 1;
      case NodeDuty.Replaced _ -> 2;
    };
  }

  /** A node without a zone counts as being in a zone of its own. */
  private static long countInZone(List<NodeEndpoint> nodes, String zone) {
    return zone.isEmpty() ? 0 : nodes.stream().filter(node -> node.zone().equals(zone)).count();
  }

  private static List<NodeId> ids(List<NodeEndpoint> nodes) {
    return nodes.stream().map(NodeEndpoint::id).sorted().toList();
  }
}
