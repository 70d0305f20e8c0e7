package dev.funes.raft.paths;

import dev.funes.cluster.NodeId;
import dev.funes.raft.PeerPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The broken paths between nodes, as far as one node knows them. Immutable.
 *
 * @param peers the other voters of this node's Raft groups
 * @param everyone all nodes of a small cluster, in which each checks all others; otherwise empty
 * @param reports of this node and of the others that respond; empty if no path is broken
 * @param unreachable the nodes to which this node's calls fail, even on existing connections
 */
public record PathMap(
    NodeId self,
    Set<NodeId> peers,
    Set<NodeId> everyone,
    Map<NodeId, PathReport> reports,
    Set<NodeId> unreachable) {

  public boolean isIntact() {
    return reports.isEmpty();
  }

  public boolean isBroken(NodeId from, NodeId to, PeerPort port) {
    PathReport report = reports.get(from);
    return report != null && report.isBroken(to, port);
  }

  /**
   * Returns what this node and the other both know: the map without the reports of third nodes of
   * which the other reaches no port.
   */
  public PathMap sharedWith(NodeId node) {
    Map<NodeId, PathReport> shared = new HashMap<>(reports);
    shared.keySet().removeIf(third -> !third.equals(self) && reachesNoPort(node, third));
    return new PathMap(self, peers, everyone, shared, unreachable);
  }

  private boolean reachesNoPort(NodeId from, NodeId to) {
    return Stream.of(PeerPort.values()).allMatch(port -> isBroken(from, to, port));
  }

  /** Whether a leader can send entries to a follower. */
  public boolean replicates(NodeId leader, NodeId follower) {
    return !isBroken(leader, follower, PeerPort.RAFT_PORT)
        && !isBroken(leader, follower, PeerPort.ENTRIES_PORT);
  }

  /** Whether all six paths between two nodes work. */
  public boolean areLinked(NodeId first, NodeId second) {
    return !hasBroken(first, second) && !hasBroken(second, first);
  }

  private boolean hasBroken(NodeId from, NodeId to) {
    PathReport report = reports.get(from);
    return report != null && report.broken().containsKey(to);
  }

  /** Whether a node that this one compares itself with has yet to verify a link. */
  private boolean isUnverified(NodeId node, NodeId other) {
    return !node.equals(self)
        && (doubts(node, other) || (!other.equals(self) && doubts(other, node)));
  }

  private boolean doubts(NodeId from, NodeId to) {
    PathReport report = reports.get(from);
    return report != null && report.unverified().contains(to);
  }

  /**
   * Whether a node lacks a link with half of the voters or more. An unverified link counts as
   * missing, so another node never looks better because it finds a common fault later.
   */
  public boolean isCutOff(NodeId node) {
    long missing =
        Stream.concat(peers.stream(), Stream.of(self))
            .filter(other -> !other.equals(node))
            .filter(other -> !areLinked(node, other) || isUnverified(node, other))
            .count();
    return 2 * missing >= peers.size() + 1;
  }

  /** Whether some other node reports that it has its links with a majority. */
  public boolean hasConnectedPeer() {
    return peers.stream().anyMatch(peer -> reports.containsKey(peer) && !isCutOff(peer));
  }

  /** Whether the nodes that this one cannot contact at all may form a majority without it. */
  public boolean isIsolated() {
    long lost =
        peers.stream()
            .filter(peer -> !reports.containsKey(peer) && unreachable.contains(peer))
            .count();
    return 2 * lost > peers.size() + 1;
  }

  /**
   * Rates a node as the leader of a Raft group; 0 is best. Each other node adds 2 if it cannot use
   * that leader or their link is unverified, and 1 if only another path between them is broken.
   */
  public int cost(NodeId leader, Set<NodeId> voters) {
    return Stream.concat(voters.stream(), everyone.stream())
        .distinct()
        .filter(other -> !other.equals(leader))
        .mapToInt(other ->
            !canUse(other, leader, voters.contains(other)) || isUnverified(leader, other)
                ? 2
                : areLinked(leader, other) ? 0 : 1)
        .sum();
  }

  private boolean canUse(NodeId node, NodeId leader, boolean isVoter) {
    return !isBroken(node, leader, PeerPort.PORT)
        && (!isVoter || (!isBroken(node, leader, PeerPort.RAFT_PORT) && replicates(leader, node)));
  }
}
