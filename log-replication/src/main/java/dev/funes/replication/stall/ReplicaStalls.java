package dev.funes.replication.stall;

import dev.funes.cluster.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one Raft group that this node finds stalled, each with the reason in words.
 *
 * @param own null when the replica on this node is not stalled
 * @param followers empty unless this node leads the Raft group
 */
public record ReplicaStalls(@Nullable String own, Map<NodeId, String> followers) {

  static final ReplicaStalls NONE = new ReplicaStalls(null, Map.of());

  public ReplicaStalls {
    followers = Map.copyOf(followers);
  }
}
