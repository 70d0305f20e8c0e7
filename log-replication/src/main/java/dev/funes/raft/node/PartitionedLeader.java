package dev.funes.raft.node;

import static java.util.stream.Collectors.toSet;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.RemoteLinks;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership from a leader that cannot reach some voters to a follower that reaches them.
 * Such a leader keeps its quorum, so no election starts. But the nodes that it cannot reach cannot
 * forward requests to it, and transactions that span both sides stall.
 *
 * <p>The new leader reaches more voters than the old one, so leadership does not move in a circle.
 * Not thread-safe.
 */
final class PartitionedLeader {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionedLeader.class);
  private static final int TRANSFER_MILLIS_MAX = 1_000;
  private static final int SILENT_MILLIS_MAX = 3_000;

  /** The wait grows with each attempt, because a host that is down stays unreachable for all. */
  private static final long BACKOFF_STEP_NANOS = 500_000_000;

  private static final int BACKOFF_STEPS_MAX = 20;

  private record Attempt(int number, long startNanos, CompletableFuture<Void> result) {}

  private final UnreachableNodes unreachable;
  private final RemoteLinks remote;
  private final LongSupplier nanoTime;
  private final Map<RaftGroupId, Attempt> attempts = new HashMap<>();

  PartitionedLeader(UnreachableNodes unreachable, RemoteLinks remote, LongSupplier nanoTime) {
    this.unreachable = unreachable;
    this.remote = remote;
    this.nanoTime = nanoTime;
  }

  /** Called a few times a second. Does not block. */
  void check(Collection<? extends LeaderBalancer.Movable> groups) {
    if (unreachable.snapshot().isEmpty()) {
      attempts.clear();
      return;
    }
    groups.forEach(this::check);
  }

  private void check(LeaderBalancer.Movable group) {
    RaftGroupStatus status = group.status();
    List<NodeId> voters =
        status.followers().stream().filter(each -> !each.listener()).map(Follower::node).toList();
    Set<NodeId> lost = voters.stream().filter(unreachable::contains).collect(toSet());
    List<NodeId> candidates =
        voters.stream()
            .filter(node -> !lost.contains(node) && status.keepsUp(node, SILENT_MILLIS_MAX))
            .toList();
    Attempt last = attempts.get(status.group());
    if (lost.isEmpty() || candidates.isEmpty() || (last != null && !isOver(last))) {
      return;
    }
    int number = last == null ? 1 : last.number + 1;
    NodeId to = candidates.get((number - 1) % candidates.size());
    Set<NodeId> targets = new HashSet<>(candidates);
    targets.remove(to);
    targets.addAll(lost);
    CompletableFuture<Void> result =
        remote
            .reaches(to, targets)
            .thenCompose(
                reaches -> {
                  if (!reaches) {
                    return CompletableFuture.<Void>completedFuture(null);
                  }
                  LOG.warn(
                      "raft group {}: transferring leadership to node {}, which can reach nodes {}",
                      status.group(),
                      to,
                      lost);
                  return group.transferLeadership(to, TRANSFER_MILLIS_MAX);
                });
    attempts.put(status.group(), new Attempt(number, nanoTime.getAsLong(), result));
  }

  private boolean isOver(Attempt attempt) {
    return attempt.result.isDone()
        && nanoTime.getAsLong() - attempt.startNanos
            >= Math.min(attempt.number, BACKOFF_STEPS_MAX) * BACKOFF_STEP_NANOS;
  }
}
