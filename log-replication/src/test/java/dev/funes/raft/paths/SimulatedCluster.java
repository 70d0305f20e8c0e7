package dev.funes.raft.paths;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.Impairment;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.PeerPort;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.health.HealthRule;
import dev.funes.raft.health.LedGroup;
import dev.funes.raft.health.Observation;
import dev.funes.raft.health.Successors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Runs the real {@link HealthRule} of each node over a {@link SimulatedNetwork}. Each node is the
 * preferred leader of one Raft group, and all vote in every group. There are no elections, so every
 * change of a leader is one that the rule or the balancer has chosen.
 */
final class SimulatedCluster {
  private static final long BALANCE_MILLIS = 5_000;

  final SimulatedNetwork network;

  /** By preferred leader. */
  final Map<NodeId, NodeId> leaders = new TreeMap<>();

  /** Each change of a leader, and each time that a node starts or stops rejecting clients. */
  final List<String> changes = new ArrayList<>();

  private final Set<NodeId> impaired = new HashSet<>();
  private final Map<NodeId, Long> balancedSinceMillis = new HashMap<>();

  SimulatedCluster(int nodeCount, Random random) {
    network = new SimulatedNetwork(nodeCount, random);
    for (NodeId node : network.monitors.keySet()) {
      leaders.put(node, node);
      HealthRule rule = new HealthRule();
      network.every(250, () -> tick(node, rule));
    }
    network.run(40_000 + random.nextInt(30_000));
  }

  private void tick(NodeId self, HealthRule rule) {
    Set<NodeId> peers = new TreeSet<>(leaders.keySet());
    peers.remove(self);
    Set<NodeId> silent = new HashSet<>();
    for (NodeId peer : peers) {
      boolean leads = leaders.containsValue(self);
      boolean follows = leaders.containsValue(peer);
      if ((leads || follows)
          && !(leads && replicates(self, peer))
          && !(follows && replicates(peer, self))) {
        silent.add(peer);
      }
    }
    PathMap paths = network.monitors.get(self).check(peers, silent, Set.of());
    List<LedGroup> led =
        leaders.keySet().stream()
            .filter(id -> leaders.get(id).equals(self))
            .map(id -> group(id, self, peers))
            .toList();
    Set<NodeId> reported =
        impaired.stream()
            .filter(node -> peers.contains(node) && network.carries(node, self, PeerPort.PORT))
            .collect(Collectors.toSet());
    Observation seen = new Observation(NodeDelays.NONE, Map.of(), reported, paths, led);
    HealthRule.Decision decision = rule.decide(seen, network.millis);
    Impairment impairment = decision.impairment();
    var _ = impairment == null ? impaired.remove(self) : impaired.add(self);
    boolean rejects = impairment != null && impairment.cannotServe();
    if (rejects ? network.rejecting.add(self) : network.rejecting.remove(self)) {
      changes.add("%d ms: node %s rejects clients: %s".formatted(network.millis, self, rejects));
    }
    led.forEach(group -> balance(group, seen));
    decision.transfers().forEach((id, to) -> move(new NodeId(id.value()), to, "the rule"));
  }

  private boolean replicates(NodeId leader, NodeId follower) {
    return network.carries(leader, follower, PeerPort.RAFT_PORT)
        && network.carries(leader, follower, PeerPort.ENTRIES_PORT);
  }

  private LedGroup group(NodeId preferred, NodeId leader, Set<NodeId> peers) {
    List<Follower> followers =
        peers.stream()
            .map(peer -> new Follower(peer, 9, replicates(leader, peer) ? 0 : 60_000))
            .toList();
    var status =
        new RaftGroupStatus(
            new RaftGroupId(preferred.value()), 1, 9, 9, 9, leader, true, followers);
    return new LedGroup(status, 0, Set.of());
  }

  /** Unlike the real balancer, this one never backs off, so it hides no disagreement. */
  private void balance(LedGroup group, Observation seen) {
    NodeId preferred = new NodeId(group.status().group().value());
    if (!group.status().keepsUp(preferred, BALANCE_MILLIS)
        || !Successors.wouldKeep(preferred, group, seen)) {
      balancedSinceMillis.remove(preferred);
    } else if (network.millis - balancedSinceMillis.computeIfAbsent(preferred, _ -> network.millis)
        >= BALANCE_MILLIS) {
      move(preferred, preferred, "the balancer");
    }
  }

  private void move(NodeId group, NodeId to, String by) {
    changes.add(
        "%d ms: %s moves group %s from node %s to %s"
            .formatted(network.millis, by, group, leaders.put(group, to), to));
    balancedSinceMillis.remove(group);
  }
}
