package dev.funes.replication.membership;

import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftVoters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** One step towards the desired voters and listeners of the metadata Raft group (ADR 86). */
record MetadataChange(Kind kind, NodeId node) {

  enum Kind {
    /** Adds a voter, or promotes a listener. */
    VOTE,
    /** Adds a listener, or demotes a voter. */
    LISTEN,
    REMOVE,
    /** Transfers leadership, because the leader cannot demote or remove itself. */
    LEAD
  }

  /**
   * Returns the changes that are safe now, the most urgent first. Each is valid on its own.
   *
   * @param nodes all nodes of the cluster
   * @param desired the nodes that should vote
   * @param caughtUp whether a replica other than the leader responds and has the recent entries
   */
  static List<MetadataChange> options(
      NodeId leader,
      RaftVoters now,
      List<NodeId> nodes,
      List<NodeId> desired,
      Predicate<NodeId> caughtUp) {
    Predicate<NodeId> current = node -> node.equals(leader) || caughtUp.test(node);
    List<MetadataChange> changes = new ArrayList<>();
    if (now.nodes().size() > desired.size()) {
      changes.addAll(departures(leader, now, nodes, desired, current));
    } else if (now.listeners().stream().filter(desired::contains).anyMatch(current)) {
      // Remove a voter that is down before promoting its successor. Otherwise the quorum could need
      // the successor, which rejects every candidate until a leader has notified it of its
      // promotion.
      departures(leader, now, nodes, desired, current).stream()
          .filter(change -> !current.test(change.node()))
          .forEach(changes::add);
    }
    // A surplus voter that cannot leave yet may need its successor for a quorum.
    if (changes.isEmpty()) {
      desired.stream()
          .filter(node -> !now.contains(node))
          // Ratis waits for a new replica to catch up, but promotes a listener at once.
          .filter(node -> !now.listeners().contains(node) || current.test(node))
          .sorted(Comparator.comparing(node -> !now.listeners().contains(node)))
          .forEach(node -> changes.add(new MetadataChange(Kind.VOTE, node)));
      // A removed node does not wait for a successor that is down, or neither could ever leave.
      changes.addAll(departures(leader, now, nodes, nodes, current));
    }
    now.listeners().stream()
        .filter(node -> !nodes.contains(node))
        .forEach(node -> changes.add(new MetadataChange(Kind.REMOVE, node)));
    nodes.stream()
        .filter(node -> !desired.contains(node) && !now.hasReplica(node))
        .forEach(node -> changes.add(new MetadataChange(Kind.LISTEN, node)));
    return changes;
  }

  private static List<MetadataChange> departures(
      NodeId leader,
      RaftVoters now,
      List<NodeId> nodes,
      List<NodeId> staying,
      Predicate<NodeId> current) {
    List<NodeId> surplus =
        now.nodes().stream()
            .filter(node -> !staying.contains(node) && !node.equals(leader))
            .sorted(Comparator.comparing(current::test))
            .toList();
    if (surplus.isEmpty() && !staying.contains(leader)) {
      return staying.stream()
          .filter(node -> now.contains(node) && current.test(node))
          .map(node -> new MetadataChange(Kind.LEAD, node))
          .toList();
    }
    return surplus.stream()
        .filter(node -> hasQuorumWithout(node, now, current))
        .map(node -> new MetadataChange(nodes.contains(node) ? Kind.LISTEN : Kind.REMOVE, node))
        .toList();
  }

  private static boolean hasQuorumWithout(NodeId node, RaftVoters now, Predicate<NodeId> current) {
    long others = now.nodes().stream().filter(each -> !each.equals(node)).filter(current).count();
    return others > (now.nodes().size() - 1) / 2;
  }

  /** Returns the text for logs and for the status of the Raft group. */
  String describe(RaftVoters now) {
    return switch (kind) {
      case VOTE -> (now.hasReplica(node) ? "promoting node " : "adding node ") + node;
      case LISTEN -> (now.hasReplica(node) ? "demoting node " : "adding node ") + node;
      case REMOVE -> "removing node " + node;
      case LEAD -> "transferring leadership to node " + node + " before this node stops voting";
    };
  }
}
