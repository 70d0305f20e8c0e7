package dev.funes.replication.stall;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.AppliedIndexes;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.RaftVoters;
import dev.funes.raft.node.RaftNode;
import dev.funes.raft.node.ReplicaProbe;
import dev.funes.replication.membership.ReplicaMembership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the remedies for stalled replicas. None of them deletes an acknowledged entry, and
 * none removes a replica that a working quorum needs. Each runs on a thread of its own, because it
 * may block on whatever stalls the replica. Thread-safe.
 */
public final class StallRecovery implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(StallRecovery.class);

  /** With fewer voters no restart keeps a quorum, so there is nothing to wait for. */
  private static final int TOLERANT_VOTERS_MIN = 3;

  private static final long BETWEEN_EXIT_ATTEMPTS_SECONDS = 5;

  private final NodeId self;
  private final RaftNode raft;
  private final Supplier<Placement> placements;
  private final ReplicaMembership membership;
  private final AppliedIndexes others;
  private final FatalHandler fatal;
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final Map<RaftGroupId, List<RaftGroupId>> exitBlockedBy = new ConcurrentHashMap<>();
  private volatile boolean closed;

  public StallRecovery(
      NodeId self,
      RaftNode raft,
      Supplier<Placement> placements,
      ReplicaMembership membership,
      AppliedIndexes others,
      FatalHandler fatal) {
    this.self = self;
    this.raft = raft;
    this.placements = placements;
    this.membership = membership;
    this.others = others;
    this.fatal = fatal;
  }

  /** Begins a remedy for the replica on this node. */
  void attempt(ReplicaStall.Remedy remedy, RaftGroupId id, ReplicaProbe probe, String reason) {
    switch (remedy) {
      case NONE -> {}
      case RESTART -> begin("restart-" + id, () -> restart(id, false, reason));
      case REJOIN -> begin("restart-" + id, () -> restart(id, othersHaveQuorum(id), reason));
      case TRANSFER_LEADERSHIP ->
          begin("transfer-" + id, () -> probe.transferLeadership(placements.get()));
      case EXIT -> begin("exit-" + id, () -> exitIfSafe(id, reason));
    }
  }

  /** Restarts the sending to a follower, unless its node is down. */
  void restartSending(RaftGroupId id, ReplicaProbe probe, NodeId follower) {
    begin(
        "resend-" + id + "-" + follower,
        () -> {
          if (hasApplied(follower, id, -1).join()) {
            LOG.warn("raft group {}: restarting replication to stalled node {}", id, follower);
            probe.restartSending(follower);
          }
        });
  }

  /** A replica that accepts no entries helps no commit, so stopping it costs no quorum. */
  void restart(RaftGroupId id, boolean asNew, String reason) {
    LOG.warn(
        "raft group {}: {} the stalled replica on this node: {}",
        id,
        asNew ? "replacing" : "restarting",
        reason);
    IOException failure = membership.restartStalled(id, asNew).join().orElse(null);
    if (failure == null) {
      return;
    }
    LOG.error("raft group {}: the stalled replica failed to stop", id, failure);
    try {
      while (!closed && !exitIfSafe(id, reason + ", and it failed to stop")) {
        TimeUnit.SECONDS.sleep(BETWEEN_EXIT_ATTEMPTS_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the node, unless a Raft group needs it for its quorum. Returns whether it did. */
  boolean exitIfSafe(RaftGroupId id, String reason) {
    List<RaftGroupId> needed = new ArrayList<>();
    for (RaftGroupId group : raft.raftGroups()) {
      RaftVoters voters = raft.voters(group);
      if (voters.nodes().size() >= TOLERANT_VOTERS_MIN
          && !voters.listeners().contains(self)
          && !othersHaveQuorum(group)) {
        needed.add(group);
      }
    }
    if (closed) {
      return false;
    }
    if (needed.isEmpty()) {
      fatal.fatal("its replica of raft group " + id + " is stalled: " + reason, null);
    } else if (!needed.equals(exitBlockedBy.put(id, needed))) {
      LOG.error(
          "raft group {}: the stalled replica needs a restart of this node, which waits until raft"
              + " groups {} have a quorum without it",
          id,
          needed);
    }
    return needed.isEmpty();
  }

  /** Whether a majority of the voters are other nodes that respond and are not behind this one. */
  boolean othersHaveQuorum(RaftGroupId id) {
    ReplicaProbe probe = ReplicaProbe.of(raft, id);
    if (probe == null) {
      return true;
    }
    long applied = probe.progress().appliedIndex();
    // A busy follower is always a little behind, so it gets a moment to apply as much.
    CompletableFuture<Void> moment =
        new CompletableFuture<Void>().completeOnTimeout(null, 200, TimeUnit.MILLISECONDS);
    List<NodeId> voters = raft.voters(id).nodes();
    List<CompletableFuture<Boolean>> responses =
        voters.stream()
            .filter(node -> !node.equals(self))
            .map(node -> moment.thenCompose(_ -> hasApplied(node, id, applied)))
            .toList();
    return responses.stream().filter(CompletableFuture::join).count() > voters.size() / 2;
  }

  private CompletableFuture<Boolean> hasApplied(NodeId node, RaftGroupId id, long index) {
    return CompletableFuture.completedFuture(node)
        .thenCompose(_ -> others.ask(node, id))
        .handle((applied, failure) -> failure == null && applied >= index);
  }

  /** Does nothing while the previous task of that name is still running. */
  private void begin(String name, Runnable task) {
    if (closed || !running.add(name)) {
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("funes-stall-" + name)
        .start(() -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            LOG.warn("recovery of a stalled replica failed ({})", name, e);
          } finally {
            running.remove(name);
          }
        });
  }

  @Override
  public void close() {
    closed = true;
  }
}
