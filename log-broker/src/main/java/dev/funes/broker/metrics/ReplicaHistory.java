package dev.funes.broker.metrics;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.replication.node.ReplicaState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Turns the successive states of one replica into samples. One thread at a time. */
final class ReplicaHistory {
  /** Longer than a leadership transfer or one election, so that neither affects readiness. */
  private static final long LEADERLESS_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** A replica that lags by more is catching up until it lags by {@link #CAUGHT_UP_NANOS}. */
  private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long CAUGHT_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final IndexLag applyLag = new IndexLag();
  private Map<NodeId, IndexLag> followerLags = Map.of();
  private @Nullable NodeId lastLeader;
  private long lastLeaderNanos;
  private long firstTerm;
  private long leaderChanges;
  private long startIndex = -1; // The committed index when it first led or followed.
  private boolean catchingUp = true;

  ReplicaSample update(ReplicaState state, long nowNanos) {
    updateLeader(state, nowNanos);
    long applied = state.progress().appliedIndex();
    long lagNanos = applyLag.update(state.knownCommittedIndex(), applied, nowNanos);
    // A new leader's commit index may be too low until it has committed an entry of its own term.
    boolean follows = state.progress().leader() != null && state.appliedTerm() >= state.term();
    if (startIndex < 0 && (state.leads() || follows)) {
      startIndex = state.knownCommittedIndex();
    }
    catchingUp =
        startIndex < 0
            || applied < startIndex
            || lagNanos > (catchingUp ? CAUGHT_UP_NANOS : BEHIND_NANOS);
    return new ReplicaSample(
        state,
        lastLeader == null || nowNanos - lastLeaderNanos > LEADERLESS_NANOS_MAX,
        catchingUp,
        lagNanos,
        lastLeader == null ? 0 : state.term() - firstTerm,
        leaderChanges,
        followers(state, nowNanos));
  }

  private void updateLeader(ReplicaState state, long nowNanos) {
    NodeId leader = state.leader();
    if (leader == null) {
      return;
    }
    if (lastLeader == null) {
      firstTerm = state.term();
    } else if (!leader.equals(lastLeader)) {
      leaderChanges++;
    }
    lastLeader = leader;
    lastLeaderNanos = nowNanos;
  }

  private List<ReplicaSample.Follower> followers(ReplicaState state, long nowNanos) {
    long committed = state.progress().committedIndex();
    Map<NodeId, IndexLag> lags = new HashMap<>();
    List<ReplicaSample.Follower> followers = new ArrayList<>();
    for (ReplicaProgress.Follower follower : state.progress().followers()) {
      IndexLag lag = followerLags.getOrDefault(follower.node(), new IndexLag());
      lags.put(follower.node(), lag);
      followers.add(
          new ReplicaSample.Follower(
              follower.node(),
              Math.max(0, committed - follower.index()),
              lag.update(committed, follower.index(), nowNanos),
              follower.silent(),
              state.stalls().followers().containsKey(follower.node())));
    }
    followerLags = lags;
    return followers;
  }
}
