package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.raft.NodeStoppingException;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of one Raft group away from a node that is about to stop, so that the
 * others need not detect its absence. The replicas after this node are tried in turn, which spreads
 * the leaderships. A failed attempt is repeated only while the other voters have a quorum.
 */
final class LeadershipTransfer {

  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  private static final int MILLIS_MAX = 8_000;

  /** The Raft group accepts no command during an attempt. */
  private static final int ATTEMPT_MILLIS_MAX = 2_000;

  private static final int PAUSE_MILLIS = 200;

  /** Longer than the election timeout: a loaded node is slow, but can still take over. */
  private static final int SILENT_MILLIS_MAX = 5_000;

  private final NodeId self;
  private final Placement placement;
  private final LeaderBalancer.Movable group;
  private final Predicate<NodeEndpoint> isGone;
  private final Set<NodeId> stopping = new HashSet<>();
  private String failureReason = "no other voter has caught up";

  LeadershipTransfer(
      NodeId self,
      Placement placement,
      LeaderBalancer.Movable group,
      Predicate<NodeEndpoint> isGone) {
    this.self = self;
    this.placement = placement;
    this.group = group;
    this.isGone = isGone;
  }

  /** Transfers all leaderships at once, and returns after eight seconds at the latest. */
  static void run(NodeId self, Placement placement, Collection<LocalRaftGroup> groups) {
    long endNanos = System.nanoTime() + Duration.ofMillis(MILLIS_MAX).toNanos();
    List<Thread> threads = new ArrayList<>();
    for (LocalRaftGroup group : groups) {
      if (group.isLeader() && group.voters().nodes().size() > 1) {
        var transfer = new LeadershipTransfer(self, placement, group, LeaderLoss::isGone);
        threads.add(
            Thread.ofPlatform()
                .daemon()
                .name("hand-over-" + group.id())
                .start(() -> transfer.run(endNanos)));
      }
    }
    if (!threads.isEmpty()) {
      LOG.info("node {} is transferring leadership of {} raft groups", self, threads.size());
    }
    try {
      for (Thread thread : threads) {
        var _ = thread.join(Duration.ofNanos(endNanos - System.nanoTime()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns when this node no longer leads, or when further attempts are useless or too late. */
  void run(long endNanos) {
    for (int attempt = 0; ; attempt++) {
      RaftGroupStatus status = group.status();
      if (!self.equals(status.leader())) {
        return;
      }
      List<NodeId> running = runningVoters(status);
      long voters = 1 + status.followers().stream().filter(each -> !each.listener()).count();
      if (running.isEmpty() || (attempt > 0 && running.size() <= voters / 2)) {
        LOG.info("raft group {}: keeping leadership; too few other voters run", status.group());
        return;
      }
      List<NodeId> successors = successors(status, running);
      int stoppingBefore = stopping.size();
      if (!successors.isEmpty() && transferTo(successors.get(attempt % successors.size()))) {
        return;
      }
      if (stopping.size() == stoppingBefore && !pause(endNanos)) {
        LOG.info("raft group {}: leadership transfer failed: {}", status.group(), failureReason);
        return;
      }
    }
  }

  private List<NodeId> runningVoters(RaftGroupStatus status) {
    return status.followers().stream()
        .filter(each -> !each.listener() && each.silentMillis() < SILENT_MILLIS_MAX)
        .map(RaftGroupStatus.Follower::node)
        .filter(node -> {
          NodeEndpoint endpoint = placement.node(node);
          return endpoint != null && !stopping.contains(node) && !isGone.test(endpoint);
        })
        .toList();
  }

  /** Returns the replicas that could lead at once, beginning with the one after this node. */
  private List<NodeId> successors(RaftGroupStatus status, List<NodeId> running) {
    List<NodeId> successors = new ArrayList<>(placement.replicas(status.group()));
    Collections.rotate(successors, -1 - successors.indexOf(self));
    successors.removeIf(
        node -> !running.contains(node) || !status.keepsUp(node, SILENT_MILLIS_MAX));
    return successors;
  }

  private boolean transferTo(NodeId successor) {
    try {
      group.transferLeadership(successor, ATTEMPT_MILLIS_MAX).join();
      return true;
    } catch (CompletionException e) {
      Throwable failure = SubmissionOutcomes.unwrapped(e);
      if (failure.getCause() instanceof NodeStoppingException) {
        stopping.add(successor);
      }
      failureReason = SubmissionOutcomes.text(failure);
      return false;
    }
  }

  /** Returns false if no time is left for another attempt. */
  private static boolean pause(long endNanos) {
    Duration pause = Duration.ofMillis(PAUSE_MILLIS);
    if (endNanos - System.nanoTime() < pause.toNanos()) {
      return false;
    }
    try {
      Thread.sleep(pause);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
