package dev.funes.broker.metrics;

import dev.funes.broker.RecentReplication.Election;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.node.ReplicaState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the latest sample of every replica on this node, so that scrapes and readiness checks never
 * touch a Raft group. One thread at a time samples, and any thread reads.
 */
final class ReplicaSampler {
  private static final long ELECTION_MILLIS_MAX = TimeUnit.MINUTES.toMillis(15);
  private static final int ELECTIONS_MAX = 256;

  private final Map<RaftGroupId, ReplicaHistory> histories = new HashMap<>();
  private final Map<RaftGroupId, Long> ledTerms = new HashMap<>();
  private final Queue<Election> elections = new ConcurrentLinkedQueue<>();
  private volatile Map<RaftGroupId, ReplicaSample> latest = Map.of();

  void sample(List<ReplicaState> states, long nowNanos, long nowMillis) {
    Map<RaftGroupId, ReplicaSample> samples = new HashMap<>();
    for (ReplicaState state : states) {
      ReplicaHistory history = histories.computeIfAbsent(state.id(), _ -> new ReplicaHistory());
      samples.put(state.id(), history.update(state, nowNanos));
      recordElection(state, nowMillis);
    }
    histories.keySet().retainAll(samples.keySet());
    ledTerms.keySet().retainAll(samples.keySet());
    elections.removeIf(election -> nowMillis - election.timeMillis() > ELECTION_MILLIS_MAX);
    latest = Map.copyOf(samples);
  }

  private void recordElection(ReplicaState state, long nowMillis) {
    NodeId leader = state.leader();
    if (leader == null) {
      return;
    }
    Long before = ledTerms.put(state.id(), state.term());
    if (before != null && before < state.term()) {
      elections.add(new Election(nowMillis, state.id(), state.term(), leader));
      if (elections.size() > ELECTIONS_MAX) {
        elections.remove();
      }
    }
  }

  Map<RaftGroupId, ReplicaSample> latest() {
    return latest;
  }

  List<Election> elections() {
    return List.copyOf(elections);
  }
}
