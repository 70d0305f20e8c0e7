package dev.funes.replication.stall;

import dev.funes.cluster.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one raft group that this node finds stalled, each with the reason in words.
 *
 * @param own null when the replica on this node is not stalled
 * @param followers empty unless this node leads the raft group
 */
public record Stalls(@Nullable String own, Map<NodeId, String> followers) {

  static final Stalls NONE = new Stalls(null, Map.of());

  public Stalls {
    followers = Map.copyOf(followers);
  }
}
