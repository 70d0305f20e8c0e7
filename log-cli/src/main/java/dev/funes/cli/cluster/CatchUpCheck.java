package dev.funes.cli.cluster;

import dev.funes.client.ClusterDescription;
import dev.funes.client.RaftGroupDescription;
import dev.funes.client.RaftReplicaDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when the replicas have caught up. A small lag is not enough, because a replica that has
 * only just stalled has one too. Each must also apply what was committed when it was first seen.
 */
final class CatchUpCheck {

  private record Replica(int raftGroup, int node) {}

  private final Map<Replica, Long> targets = new HashMap<>();

  /** One line for each replica that has not reached its target. */
  List<String> pending(ClusterDescription cluster) {
    List<String> pending = new ArrayList<>();
    for (RaftGroupDescription group : cluster.raftGroups()) {
      for (RaftReplicaDescription replica : group.replicas()) {
        Long applied = replica.appliedIndex();
        Long lag = replica.lagEntries();
        if (applied == null || lag == null) {
          continue;
        }
        Replica key = new Replica(group.raftGroup(), replica.address().nodeId());
        long target = targets.computeIfAbsent(key, _ -> applied + lag);
        if (applied < target) {
          pending.add(
              "raft group %d: node %d has not applied Raft index %d yet"
                  .formatted(key.raftGroup, key.node, target));
        }
      }
    }
    return pending;
  }
}
