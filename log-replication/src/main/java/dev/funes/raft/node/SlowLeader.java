package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.ratis.SubmissionOutcomes;
import dev.funes.raft.health.SlowNodeRule;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether this node is slow, and transfers its leaderships while it is. Not thread-safe. */
final class SlowLeader {

  private static final Logger LOG = LoggerFactory.getLogger(SlowLeader.class);

  private static final int SILENT_MILLIS_MAX = 3_000;

  /**
   * On a slow network, the peers may be unable to report that they are slow too, so attempts back
   * off.
   */
  private static final long BACKOFF_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  private static final long BACKOFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  /** A Raft group of this node. */
  interface Group {
    RaftGroupStatus status();

    /** Gives up leadership in favor of a follower, even if no response passes the link. */
    CompletableFuture<Void> resign(NodeId to);
  }

  private final NodeHealth health;
  private final SlowNodeRule rule;
  private final LinkDelay link;
  private final LongSupplier nanoTime;
  private long backoffNanos;
  private long attemptNanos;

  SlowLeader(NodeHealth health, LinkProbe links, LongSupplier nanoTime) {
    this.health = health;
    this.rule = new SlowNodeRule(health);
    this.link = new LinkDelay(links);
    this.nanoTime = nanoTime;
    this.attemptNanos = nanoTime.getAsLong();
  }

  /**
   * Called a few times a second. Does not block.
   *
   * @param peers the other nodes of these Raft groups
   */
  void check(
      Collection<? extends Group> groups, Set<NodeId> peers, long diskMillis, long cpuMillis) {
    List<RaftGroupStatus> led =
        groups.stream().map(Group::status).filter(each -> !successors(each).isEmpty()).toList();
    rule.check(
        new NodeDelays(diskMillis, cpuMillis, link.millis(led, peers)),
        peers,
        TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong()));
    if (health.own() == null) {
      backoffNanos -= backoffNanos / 8;
    } else if (rule.isStillSlower() && !led.isEmpty() && beginAttempt()) {
      groups.forEach(this::transfer);
    }
  }

  private boolean beginAttempt() {
    long now = nanoTime.getAsLong();
    if (now - attemptNanos < backoffNanos) {
      return false;
    }
    attemptNanos = now;
    backoffNanos = Math.clamp(2 * backoffNanos, BACKOFF_NANOS_MIN, BACKOFF_NANOS_MAX);
    return true;
  }

  /**
   * Returns the followers that could lead. One is enough, because a new leader needs many round
   * trips to connect to each. With two voters, every commit would wait for this node anyway.
   */
  private List<Follower> successors(RaftGroupStatus status) {
    long voters = 1 + status.followers().stream().filter(each -> !each.listener()).count();
    List<Follower> able =
        status.followers().stream()
            .filter(each -> status.keepsUp(each.node(), SILENT_MILLIS_MAX))
            .filter(each -> !health.slowPeers().contains(each.node()))
            .toList();
    return voters > 2 ? able : List.of();
  }

  private void transfer(Group group) {
    RaftGroupStatus status = group.status();
    successors(status).stream()
        .max(Comparator.comparingLong(Follower::matchIndex))
        .ifPresent(to -> transfer(group, status.group(), to.node()));
  }

  private static void transfer(Group group, RaftGroupId id, NodeId to) {
    LOG.warn("raft group {}: this node is slow; transferring leadership to node {}", id, to);
    var _ =
        group
            .resign(to)
            .exceptionally(
                failure -> {
                  LOG.info(
                      "raft group {}: leadership transfer failed: {}",
                      id,
                      SubmissionOutcomes.text(failure));
                  return null;
                });
  }
}
