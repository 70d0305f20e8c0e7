package dev.funes.raft.paths;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.raft.PathFailure;
import dev.funes.raft.PeerPath;
import dev.funes.raft.PeerPort;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What is known about all other nodes, and the views of it. Guarded by the {@link PathMonitor}. */
final class PeerStates {
  /** With more other nodes, only the voters of this node's Raft groups are its neighbors. */
  private static final int NEIGHBORS_MAX = 12;

  private final NodeId self;
  private final PathMonitor.Own own;
  private final Map<NodeId, PeerState> states = new TreeMap<>();
  private @Nullable Placement placement;
  private Set<NodeId> peers = Set.of();

  PeerStates(NodeId self, PathMonitor.Own own) {
    this.self = self;
    this.own = own;
  }

  Collection<PeerState> all() {
    return states.values();
  }

  @Nullable PeerState of(NodeId node) {
    return states.get(node);
  }

  /** Sets the other voters of this node's Raft groups. */
  void setPeers(Set<NodeId> voters) {
    peers = voters;
  }

  void update(Placement current) {
    if (placement != null && placement.nodes().equals(current.nodes())) {
      return;
    }
    placement = current;
    states.keySet().removeIf(node -> current.node(node) == null);
    for (NodeEndpoint node : current.nodes()) {
      PeerState known = states.get(node.id());
      if (!node.id().equals(self) && (known == null || !known.endpoint.hasAddressesOf(node))) {
        states.put(node.id(), new PeerState(node));
      }
    }
  }

  boolean isTroubled() {
    for (PeerState state : states.values()) {
      if (state.hasBrokenPath() || !state.unreached().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  boolean isNeighbor(PeerState state) {
    return states.size() <= NEIGHBORS_MAX || peers.contains(state.endpoint.id());
  }

  /**
   * Existing connections may work although new ones do not, and small calls although large ones do
   * not. Those are given up only if they fail too, or if the work can move to other nodes.
   */
  private boolean isUnreachable(PeerState state, PathMap map) {
    PathFailure failure = state.failureOf(PeerPort.PORT);
    if (failure == null || failure == PathFailure.REFUSED) {
      return false;
    }
    return failure == PathFailure.LARGE_PACKETS_LOST
        ? !map.isCutOff(self) || map.hasConnectedPeer()
        : state.callsFail || state.isSilent;
  }

  PathMap map(boolean troubled, Set<NodeId> unreachable, long now) {
    if (!troubled) {
      return new PathMap(self, peers, Set.of(), Map.of(), Set.of());
    }
    Map<NodeId, PathReport> reports = new HashMap<>(Map.of(self, report(now)));
    states.forEach((node, state) -> {
      if (state.report != null && !state.isOutdated(now)) {
        reports.put(node, state.report);
      }
    });
    Set<NodeId> everyone = new HashSet<>();
    if (states.size() <= NEIGHBORS_MAX) {
      everyone.addAll(states.keySet());
      everyone.add(self);
    }
    return new PathMap(self, peers, everyone, reports, unreachable);
  }

  PathReport report(long now) {
    Map<NodeId, Set<PeerPort>> broken = new HashMap<>();
    Set<NodeId> unverified = new HashSet<>();
    Set<NodeId> absent = new HashSet<>();
    states.forEach((node, state) -> {
      if (state.hasBrokenPath()) {
        broken.put(node, state.brokenPorts());
      }
      if (state.isLate(now)
          || state.isUnsteady(now)
          || (isNeighbor(state) && state.isOutdated(now))) {
        unverified.add(node);
      }
      if (state.isChecked() && !state.serves()) {
        absent.add(node);
      }
    });
    return new PathReport(
        own.serves(), own.portsOpen(), own.entriesPort(), broken, unverified, absent);
  }

  /** The nodes to which calls should fail at once. */
  Set<NodeId> unreachable(PathMap map) {
    return map.isIntact() ? Set.of() : matching(state -> isUnreachable(state, map));
  }

  Set<NodeId> unreached() {
    return matching(PeerState::hasBrokenPath);
  }

  private Set<NodeId> matching(Predicate<PeerState> condition) {
    Set<NodeId> nodes = new HashSet<>();
    for (PeerState state : states.values()) {
      if (condition.test(state)) {
        nodes.add(state.endpoint.id());
      }
    }
    return nodes;
  }

  List<PeerPath> known() {
    return states.values().stream()
        .flatMap(state -> state.paths.stream().filter(path -> path.isBroken() || isNeighbor(state)))
        .toList();
  }

  /** Believes other nodes only about one that this node cannot contact at all. */
  boolean servesClients(PeerState state, long now) {
    if (state.report != null || !state.hasBrokenPath()) {
      return state.serves();
    }
    NodeId node = state.endpoint.id();
    return states.values().stream()
        .filter(witness -> !witness.isOutdated(now))
        .map(witness -> witness.report)
        .anyMatch(report ->
            report != null
                && !report.absent().contains(node)
                && !report.unverified().contains(node));
  }
}
