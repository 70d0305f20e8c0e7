package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The members of a Raft group, according to one replica's log.
 *
 * @param nodes the voters; during a configuration change, both the old and the new ones
 * @param listeners the replicas that receive the log but do not vote
 * @param settled true if the configuration is committed and no change is in progress
 */
public record RaftVoters(List<NodeId> nodes, List<NodeId> listeners, boolean settled) {

  /** Unknown membership: the replica does not exist, or is waiting to be added. */
  public static final RaftVoters NONE = new RaftVoters(List.of(), List.of(), false);

  public RaftVoters {
    nodes = List.copyOf(new TreeSet<>(nodes));
    listeners = List.copyOf(new TreeSet<>(listeners));
  }

  public boolean contains(NodeId node) {
    return nodes.contains(node);
  }

  /** True for a voter or a listener. */
  public boolean hasReplica(NodeId node) {
    return contains(node) || listeners.contains(node);
  }

  /** Returns true if the configuration is settled and has exactly these voters, in any order. */
  public boolean are(List<NodeId> desired) {
    return settled && Set.copyOf(desired).equals(Set.copyOf(nodes));
  }
}
