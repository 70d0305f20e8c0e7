package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leaderships of a node whose network link is congested. Heartbeats still pass such a
 * link, so no election starts, but the requests of clients time out.
 *
 * <p>A slow commit starts a round of probes. The link counts as congested if the paths to all
 * followers are slow in several rounds in a row. Not thread-safe.
 */
final class CongestedLeader {

  private static final Logger LOG = LoggerFactory.getLogger(CongestedLeader.class);
  private static final int SLOW_ROUNDS = 3;

  private static final int SILENT_MILLIS_MAX = 3_000;

  /** If the whole network is slow, no other leader is better, so attempts back off. */
  private static final long BACKOFF_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  private static final long BACKOFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  /** A Raft group of this node. */
  interface Group {
    RaftGroupStatus status();

    /** Gives up leadership in favor of a follower, even if no response passes the link. */
    CompletableFuture<Void> resign(NodeId to);
  }

  private final LinkProbe links;
  private final LongSupplier nanoTime;
  private final Map<RaftGroupId, Long> lastIndexes = new HashMap<>();
  private List<CompletableFuture<Boolean>> round = List.of();
  private int slowRounds;
  private long backoffNanos;
  private long attemptNanos;

  CongestedLeader(LinkProbe links, LongSupplier nanoTime) {
    this.links = links;
    this.nanoTime = nanoTime;
    this.attemptNanos = nanoTime.getAsLong();
  }

  /** Called a few times a second. Does not block. */
  void check(Collection<? extends Group> groups) {
    if (!round.stream().allMatch(CompletableFuture::isDone)) {
      return;
    }
    boolean slow = !round.isEmpty() && round.stream().allMatch(CompletableFuture::join);
    slowRounds = slow ? Math.min(slowRounds + 1, SLOW_ROUNDS) : 0;
    List<RaftGroupStatus> led =
        groups.stream().map(Group::status).filter(each -> !successors(each).isEmpty()).toList();
    boolean slowCommit =
        led.stream()
            .anyMatch(each -> each.committedIndex() < lastIndexes.getOrDefault(each.group(), -1L));
    if (!slow && !slowCommit && !led.isEmpty()) {
      backoffNanos -= backoffNanos / 16; // Decays while commits are fast.
    }
    lastIndexes.clear();
    led.forEach(each -> lastIndexes.put(each.group(), each.lastIndex()));
    if (slowRounds == SLOW_ROUNDS && !led.isEmpty() && beginAttempt()) {
      groups.forEach(CongestedLeader::transfer);
    }
    round = slow || slowCommit ? probe(led) : List.of();
  }

  private List<CompletableFuture<Boolean>> probe(List<RaftGroupStatus> led) {
    return led.stream()
        .flatMap(each -> each.followers().stream())
        .filter(each -> !each.listener())
        .map(Follower::node)
        .distinct()
        .map(links::isSlow)
        .toList();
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
   * trips to connect to each. With two voters, every commit would pass the link anyway.
   */
  private static List<Follower> successors(RaftGroupStatus status) {
    long voters = 1 + status.followers().stream().filter(each -> !each.listener()).count();
    List<Follower> able =
        status.followers().stream()
            .filter(each -> status.keepsUp(each.node(), SILENT_MILLIS_MAX))
            .toList();
    return voters > 2 ? able : List.of();
  }

  private static void transfer(Group group) {
    RaftGroupStatus status = group.status();
    successors(status).stream()
        .max(Comparator.comparingLong(Follower::matchIndex))
        .ifPresent(to -> transfer(group, status.group(), to.node()));
  }

  private static void transfer(Group group, RaftGroupId id, NodeId to) {
    LOG.warn(
        "raft group {}: round trips to all followers exceed {} ms; transferring leadership to node {}",
        id,
        LinkProbe.ROUND_TRIP_MILLIS_MAX,
        to);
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
