package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.Impairment;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.PeerPort;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.health.CommitProgress;
import dev.funes.raft.health.DelayProbe;
import dev.funes.raft.health.HealthRule;
import dev.funes.raft.health.LedGroup;
import dev.funes.raft.health.Observation;
import dev.funes.raft.health.PeerDelays;
import dev.funes.raft.health.Successors;
import dev.funes.raft.paths.PathMap;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes this node's Raft groups, delays and network paths, and carries out what {@link
 * HealthRule} decides. One thread calls {@link #check}, and any thread may close it.
 */
final class HealthWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);

  private final NodeId self;
  private final RaftSettings settings;
  private final NodeLinks links;
  private final FatalHandler fatal;
  private final HealthRule rule = new HealthRule();
  private final CommitProgress progress = new CommitProgress();
  private final PeerDelays peerDelays;
  private final LinkDelay link;
  private @Nullable Observation last;
  private @Nullable DelayProbe probe; // Guarded by this.
  private boolean closed; // Guarded by this.

  HealthWatch(NodeId self, RaftSettings settings, NodeLinks links, FatalHandler fatal) {
    this.self = self;
    this.settings = settings;
    this.links = links;
    this.fatal = fatal;
    this.peerDelays = new PeerDelays(links.health());
    this.link = new LinkDelay(links.probe());
  }

  /** Called a few times a second. Does not block. */
  void check(Map<RaftGroupId, LocalRaftGroup> groups) {
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    Set<NodeId> peers = new HashSet<>();
    Map<NodeId, Long> silentMillis = new HashMap<>();
    List<RaftGroupStatus> statuses = new ArrayList<>();
    for (LocalRaftGroup group : groups.values()) {
      if (group.lifeCycle() == LifeCycle.State.RUNNING) {
        RaftConfigurations.addVoters(group.division().getRaftConf(), peers);
        group.silentMillis().forEach((node, millis) -> silentMillis.merge(node, millis, Math::min));
        if (group.isLeader()) {
          statuses.add(group.status());
        }
      }
    }
    peers.remove(self);
    // Leaders send a heartbeat after half of the election timeout.
    silentMillis.values().removeIf(millis -> millis <= settings.electionMillisMin() * 2L / 3);
    List<LedGroup> led = progress.check(statuses, now);
    Set<NodeId> suspects = new HashSet<>(links.barriers().lateLeaders());
    led.forEach(group -> suspects.addAll(group.stuck()));
    PathMap paths = links.paths().check(peers, silentMillis.keySet(), suspects);
    if (!paths.isIntact()) {
      links
          .barriers()
          .failLate(leader ->
              paths.isBroken(self, leader, PeerPort.RAFT_PORT) || !paths.replicates(leader, self));
    }
    if (settings.balanceMillis() > 0) {
      decide(groups, paths, led, now);
    }
  }

  private void decide(
      Map<RaftGroupId, LocalRaftGroup> groups, PathMap paths, List<LedGroup> led, long now) {
    NodeHealth health = links.health();
    NodeDelays delays = delays(paths, led);
    Set<NodeId> asked = rule.needsPeerDelays(delays, led) ? paths.peers() : Set.of();
    Observation seen =
        new Observation(delays, peerDelays.ask(asked), health.impairedPeers(), paths, led);
    last = seen;
    HealthRule.Decision decision = rule.decide(seen, now);
    Impairment impairment = decision.impairment();
    logChange(health.own(), impairment);
    health.update(delays, impairment);
    decision
        .transfers()
        .forEach((id, to) -> {
          LocalRaftGroup group = groups.get(id);
          if (group != null) {
            resign(
                group, to, impairment == null ? "its paths are better" : "this node is impaired");
          }
        });
  }

  /** With fewer than two peers, there is nothing to compare. */
  private synchronized NodeDelays delays(PathMap paths, List<LedGroup> led) {
    if (probe == null && paths.peers().size() >= 2 && !closed) {
      probe = DelayProbe.start(settings.directory(), self, fatal);
    }
    return probe == null
        ? NodeDelays.NONE
        : new NodeDelays(probe.diskMillis(), probe.cpuMillis(), link.millis(led, paths.peers()));
  }

  /** Whether leadership may move to a node to balance the load, as of the last check. */
  boolean wouldKeep(RaftGroupId id, NodeId node) {
    Observation seen = last;
    return seen != null
        && seen.led().stream()
            .anyMatch(group ->
                group.status().group().equals(id) && Successors.wouldKeep(node, group, seen));
  }

  private static void logChange(@Nullable Impairment before, @Nullable Impairment after) {
    if (after == null) {
      if (before != null) {
        LOG.info("this node is no longer impaired");
      }
    } else if (after.cannotServe() && (before == null || !before.cannotServe())) {
      LOG.warn("this node is closing its client connections: {}", after.describe());
    } else if (before == null) {
      LOG.warn("this node is impaired: {}", after.describe());
    }
  }

  private static void resign(LocalRaftGroup group, NodeId to, String reason) {
    RaftGroupId id = group.id();
    LOG.warn("raft group {}: transferring leadership to node {}, because {}", id, to, reason);
    var _ =
        group
            .resign(to)
            .exceptionally(failure -> {
              LOG.info(
                  "raft group {}: leadership transfer failed: {}",
                  id,
                  SubmissionOutcomes.text(failure));
              return null;
            });
  }

  @Override
  public synchronized void close() {
    closed = true;
    links.paths().close();
    if (probe != null) {
      probe.close();
    }
  }
}
