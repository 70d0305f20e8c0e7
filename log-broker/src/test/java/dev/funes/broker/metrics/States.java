package dev.funes.broker.metrics;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.node.ReplicaState;
import dev.funes.replication.stall.ReplicaStalls;
import java.util.List;
import java.util.Map;

/** States of the replica of Raft group 1 on node 1. */
final class States {
  static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final ReplicaStalls NO_STALLS = new ReplicaStalls(null, Map.of());

  private States() {}

  static ReplicaState following(int leader, long term, long committed, long applied) {
    var told = new ReplicaProgress.Leader(committed, applied, applied, null);
    var progress = new ReplicaProgress(applied, applied, applied, applied, false, told, List.of());
    return new ReplicaState(
        GROUP, term, term, new NodeId(leader), false, progress, NO_STALLS, null, 0, null);
  }

  /** Has applied entry 0, of term 1, and nothing else. */
  static ReplicaState atFirstEntry(long term, ReplicaProgress.Leader told) {
    var progress = new ReplicaProgress(0, 0, 0, 0, false, told, List.of());
    return new ReplicaState(
        GROUP, term, 1, new NodeId(2), false, progress, NO_STALLS, null, 0, null);
  }

  static ReplicaState leaderless(long term) {
    var progress = new ReplicaProgress(5, 5, 5, 5, false, null, List.of());
    return new ReplicaState(GROUP, term, term, null, false, progress, NO_STALLS, null, 0, null);
  }

  /** The only follower is node 2. */
  static ReplicaState leading(long committed, long followerIndex) {
    var followers =
        List.of(new ReplicaProgress.Follower(new NodeId(2), followerIndex, false, false));
    var progress =
        new ReplicaProgress(committed, committed, committed, committed, false, null, followers);
    return new ReplicaState(GROUP, 1, 1, new NodeId(1), true, progress, NO_STALLS, null, 0, null);
  }

  static ReplicaState troubled(String stall, CopyProgress copy) {
    ReplicaProgress progress = following(2, 1, 5, 5).progress();
    return new ReplicaState(
        GROUP,
        1,
        1,
        new NodeId(2),
        false,
        progress,
        new ReplicaStalls(stall, Map.of()),
        copy,
        0,
        null);
  }
}
