package dev.funes.replication.stall;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.ReplicaProgress;
import dev.funes.raft.node.RaftNode;
import dev.funes.raft.node.ReplicaProbe;
import dev.funes.replication.checkpoint.CopyProgress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the stalled replicas of this node, and the stalled followers of the Raft groups that it
 * leads, and has {@link StallRecovery} act on them. Runs on a thread of its own, which waits for
 * nothing that a stalled replica may hold.
 */
public final class StallWatch implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

  /** Long enough for the next node to notice that this one has exited. */
  private static final long BETWEEN_NODES_MILLIS = 15_000;

  private final NodeId self;
  private final RaftNode raft;
  private final Supplier<Placement> placements;
  private final Function<RaftGroupId, @Nullable CopyProgress> copies;
  private final StallRecovery recovery;
  private final Scheduler thread;
  private final Map<RaftGroupId, Watched> watched = new ConcurrentHashMap<>();
  private final Map<RaftGroupId, ReplicaStalls> found = new ConcurrentHashMap<>();

  /** Other threads use only {@code lags}. */
  private record Watched(ReplicaStall own, FollowerStalls followers, FollowerLags lags) {}

  public StallWatch(
      NodeId self,
      RaftNode raft,
      Supplier<Placement> placements,
      Function<RaftGroupId, @Nullable CopyProgress> copies,
      StallRecovery recovery) {
    this.self = self;
    this.raft = raft;
    this.placements = placements;
    this.copies = copies;
    this.recovery = recovery;
    this.thread = new Scheduler("funes-stalls-" + self);
  }

  public void start() {
    thread.every("detect stalled replicas", StallTimer.CHECK_MILLIS, this::check);
  }

  /** As of the last check. Thread-safe. */
  public ReplicaStalls stalls(RaftGroupId id) {
    return found.getOrDefault(id, ReplicaStalls.NONE);
  }

  /** The followers that cannot help to commit now, each with the reason. Thread-safe. */
  public Map<NodeId, String> laggingFollowers(RaftGroupId id) {
    Watched group = watched.get(id);
    ReplicaProbe probe = ReplicaProbe.of(raft, id);
    return group == null || probe == null ? Map.of() : group.lags.reasons(probe.progress());
  }

  private void check() {
    Placement placement = placements.get();
    for (RaftGroupId id : placement.raftGroups()) {
      ReplicaProbe probe = ReplicaProbe.of(raft, id);
      if (probe != null) {
        check(id, probe, placement);
      } else if (!placement.replicas(id).contains(self)) {
        watched.remove(id);
        found.remove(id);
      }
    }
  }

  private void check(RaftGroupId id, ReplicaProbe probe, Placement placement) {
    Watched group =
        watched.computeIfAbsent(
            id,
            _ ->
                new Watched(
                    new ReplicaStall(!id.isMetadata()), new FollowerStalls(), new FollowerLags()));
    ReplicaProgress progress = probe.progress();
    group.lags.record(progress.lastIndex());
    int turn =
        group.own.reason() == null
            ? 0
            : ExitTurns.of(self, placement, raft.voters(RaftGroupId.METADATA).nodes());
    ReplicaStall.Remedy remedy =
        group.own.check(progress, copies.apply(id), turn * BETWEEN_NODES_MILLIS);
    for (NodeId follower : group.followers.check(progress)) {
      recovery.restartSending(id, probe, follower);
    }
    ReplicaStalls now = new ReplicaStalls(group.own.reason(), group.followers.reasons());
    logChange(id, stalls(id), now);
    found.put(id, now);
    if (now.own() != null) {
      recovery.attempt(remedy, id, probe, now.own());
    }
  }

  private static void logChange(RaftGroupId id, ReplicaStalls before, ReplicaStalls now) {
    if (before.own() == null && now.own() != null) {
      LOG.warn("raft group {}: the replica on this node is stalled: {}", id, now.own());
    } else if (before.own() != null && now.own() == null) {
      LOG.info("raft group {}: the replica on this node is no longer stalled", id);
    }
    now.followers()
        .forEach((node, reason) -> {
          if (!before.followers().containsKey(node)) {
            LOG.warn("raft group {}: node {} is stalled: {}", id, node, reason);
          }
        });
  }

  @Override
  public void close() {
    recovery.close();
    thread.shutdownNow();
  }
}
