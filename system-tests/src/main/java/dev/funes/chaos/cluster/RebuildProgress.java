package dev.funes.chaos.cluster;

import dev.funes.client.ClusterDescription;
import dev.funes.client.CopyDescription;
import dev.funes.client.NodeDescription;
import dev.funes.client.RaftGroupDescription;
import dev.funes.client.RaftReplicaDescription;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides from successive descriptions of a cluster whether its recovery advances. It does if a
 * replica that is behind applies entries or copies bytes, a node repairs batches, or a Raft group
 * has voters that it has not had before. Not thread-safe.
 */
final class RebuildProgress {
  /** A healthy replica under load is behind for moments, and must not hide one that is stuck. */
  static final Duration BEHIND_MIN = Duration.ofSeconds(10);

  /** A replica that starts over more often is in a loop, although each round advances. */
  static final int STARTS_MAX = 5;

  /** As in {@link ClusterDescription#isCaughtUp}. */
  private static final long CAUGHT_UP_ENTRIES_MAX = 50;

  private static final long NOT_COPYING = -1;

  private record ReplicaId(int raftGroup, int node) {}

  private record Voters(int raftGroup, Set<Integer> nodes) {}

  /**
   * @param caughtUpNanos when it was last seen without a lag, or first seen
   * @param starts how often it has begun a copy, or gone back to an earlier index
   */
  private record Position(long appliedIndex, long copiedBytes, long caughtUpNanos, int starts) {}

  private final Map<ReplicaId, Position> positions = new HashMap<>();
  private final Map<Integer, Long> repairedBatchesByNode = new HashMap<>();
  private final Set<Voters> votersSeen = new HashSet<>();

  /** Returns whether the recovery has advanced since the earlier descriptions. */
  boolean advanced(ClusterDescription cluster, long nowNanos) {
    boolean advanced = false;
    for (NodeDescription node : cluster.nodes()) {
      int id = node.address().nodeId();
      if (node.scrub().repairedBatches() > repairedBatchesByNode.getOrDefault(id, 0L)) {
        repairedBatchesByNode.put(id, node.scrub().repairedBatches());
        advanced = true;
      }
    }
    for (RaftGroupDescription group : cluster.raftGroups()) {
      List<Integer> voters = group.placement().voters();
      advanced |=
          !voters.isEmpty() && votersSeen.add(new Voters(group.raftGroup(), Set.copyOf(voters)));
      for (RaftReplicaDescription replica : group.replicas()) {
        var id = new ReplicaId(group.raftGroup(), replica.address().nodeId());
        advanced |= advanced(id, replica, nowNanos);
      }
    }
    return advanced;
  }

  private boolean advanced(ReplicaId id, RaftReplicaDescription replica, long nowNanos) {
    Long applied = replica.appliedIndex();
    if (applied == null) {
      return false;
    }
    CopyDescription copy = replica.copying();
    long copied = copy == null ? NOT_COPYING : copy.doneBytes();
    Long lag = replica.lagEntries();
    boolean isBehind = copy != null || lag == null || lag > CAUGHT_UP_ENTRIES_MAX;
    Position before = positions.getOrDefault(id, new Position(applied, NOT_COPYING, nowNanos, 0));
    boolean beginsCopy =
        copy != null && (before.copiedBytes == NOT_COPYING || copied < before.copiedBytes);
    Position now =
        new Position(
            applied,
            copied,
            isBehind ? before.caughtUpNanos : nowNanos,
            before.starts + (beginsCopy || applied < before.appliedIndex ? 1 : 0));
    positions.put(id, now);
    return now.starts <= STARTS_MAX
        && nowNanos - now.caughtUpNanos >= BEHIND_MIN.toNanos()
        && (applied > before.appliedIndex || copied > before.copiedBytes);
  }
}
