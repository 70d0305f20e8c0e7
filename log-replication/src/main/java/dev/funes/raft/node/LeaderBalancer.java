package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Backoff;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RemoteLinks;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of Raft groups from this node to their preferred leaders.
 *
 * <p>Raft priorities are not used, because they transfer immediately, do so repeatedly if the
 * preferred node is unstable, and delay elections while it is down. Here the preferred leader must
 * stay caught up for a while first. Each attempt doubles that wait, until the preferred node keeps
 * its leadership.
 *
 * <p>A transfer stops writes for many round trips, which adds up to seconds if a node is
 * overloaded. It is therefore postponed while the preferred leader responds slowly. That has a
 * limit, because the imbalance may be the cause. Not thread-safe.
 */
final class LeaderBalancer {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);

  private static final int TRANSFER_MILLIS_MAX = 1_000;
  private static final Backoff WAIT_FACTOR = new Backoff(1, 64);
  private static final int RESPONSE_MILLIS_MAX = 50;

  /** The longest postponement, as a multiple of the first wait. */
  private static final int POSTPONE_FACTOR_MAX = 60;

  private final NodeId self;
  private final Supplier<Placement> placements;
  private final int balanceMillis;
  private final LinkProbe links;
  private final RemoteLinks remote;
  private final BiPredicate<RaftGroupId, NodeId> wouldKeep;
  private final LongSupplier nanoTime;
  private final ResponseTimes responses;
  private final Map<RaftGroupId, Wait> waits = new HashMap<>();
  private CompletableFuture<Void> moving = CompletableFuture.completedFuture(null);

  /** A Raft group of this node. */
  interface Movable {
    RaftGroupStatus status();

    CompletableFuture<Void> transferLeadership(NodeId to, int millisMax);
  }

  private static final class Wait {
    private boolean keepsUp;
    private long sinceNanos;
    private long factor = 1;
  }

  /**
   * @param wouldKeep false if a node would give up the leadership of a Raft group again
   */
  LeaderBalancer(
      NodeId self,
      Supplier<Placement> placements,
      int balanceMillis,
      LinkProbe links,
      RemoteLinks remote,
      BiPredicate<RaftGroupId, NodeId> wouldKeep,
      LongSupplier nanoTime) {
    this.self = self;
    this.placements = placements;
    this.balanceMillis = balanceMillis;
    this.links = links;
    this.remote = remote;
    this.wouldKeep = wouldKeep;
    this.nanoTime = nanoTime;
    this.responses = new ResponseTimes(remote, nanoTime);
  }

  /**
   * Starts the transfers that are due, one at a time: a group accepts no writes during a transfer.
   */
  void check(Iterable<? extends Movable> groups) {
    for (Movable group : groups) {
      if (!moving.isDone()) {
        return;
      }
      RaftGroupStatus status = group.status();
      if (shouldTransfer(status)) {
        RaftGroupId id = status.group();
        NodeId to = preferred(status);
        moving =
            hasBadLink(to, status)
                .thenCompose(bad -> {
                  if (bad) {
                    LOG.info(
                        "raft group {}: preferred leader node {} has a slow or broken link",
                        id,
                        to);
                    return CompletableFuture.<Void>completedFuture(null);
                  }
                  LOG.info(
                      "raft group {}: transferring leadership to preferred leader node {}", id, to);
                  return group.transferLeadership(to, TRANSFER_MILLIS_MAX);
                })
                .exceptionally(failure -> {
                  LOG.info(
                      "raft group {}: leadership transfer failed or timed out: {}",
                      id,
                      SubmissionOutcomes.text(SubmissionOutcomes.unwrapped(failure)));
                  return null;
                });
      }
    }
  }

  /**
   * Also tracks how long the preferred leader has been caught up, so it must be called regularly.
   */
  boolean shouldTransfer(RaftGroupStatus status) {
    Wait wait = waits.computeIfAbsent(status.group(), id -> new Wait());
    NodeId preferred = preferred(status);
    long now = nanoTime.getAsLong();
    if (!status.leaderReady()
        || preferred.equals(self)
        || !wouldKeep.test(status.group(), preferred)
        || !status.keepsUp(preferred, balanceMillis)) {
      wait.keepsUp = false;
      if (preferred.equals(status.leader())
          && now - wait.sinceNanos >= 2 * balanceNanos(wait.factor)) {
        wait.factor = 1; // The preferred leader has proved stable.
      }
      return false;
    }
    if (!wait.keepsUp) {
      wait.keepsUp = true;
      wait.sinceNanos = now;
    }
    boolean slow = responses.millis(preferred) > RESPONSE_MILLIS_MAX;
    long waitNanos = slow ? balanceNanos(POSTPONE_FACTOR_MAX) : 0;
    if (now - wait.sinceNanos < Math.max(waitNanos, balanceNanos(wait.factor))) {
      return false;
    }
    wait.sinceNanos = now;
    wait.factor = WAIT_FACTOR.next(wait.factor);
    return true;
  }

  /** The first node of a large cluster is a metadata listener while it is drained. */
  private NodeId preferred(RaftGroupStatus status) {
    return placements.get().replicas(status.group()).stream()
        .filter(node -> !status.isListener(node))
        .findFirst()
        .orElse(self);
  }

  /** The successor must reach the voters that this leader reaches, or it would resign again. */
  private CompletableFuture<Boolean> hasBadLink(NodeId to, RaftGroupStatus status) {
    Set<NodeId> others =
        status.followers().stream()
            .map(RaftGroupStatus.Follower::node)
            .filter(node -> !node.equals(to) && status.keepsUp(node, balanceMillis))
            .collect(Collectors.toSet());
    // A failed call shows nothing about the links of the successor.
    CompletableFuture<Boolean> connected =
        remote
            .reaches(to, others)
            .thenApply(RemoteLinks.Reach::allReached)
            .exceptionally(_ -> true);
    return links.isSlow(to).thenCombine(connected, (slow, reaches) -> slow || !reaches);
  }

  private long balanceNanos(long factor) {
    return factor * (balanceMillis * 1_000_000L);
  }
}
