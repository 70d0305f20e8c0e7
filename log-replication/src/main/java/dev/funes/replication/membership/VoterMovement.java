package dev.funes.replication.membership;

import dev.funes.cluster.NodeId;
import java.util.List;

/**
 * The voters of a raft group and what is being done about them, as one node sees it.
 *
 * @param voters as the Raft log of this node has them; empty when it has no replica, or one that
 *     waits to be added
 * @param listeners the replicas that do not vote
 * @param settled the voters are committed and not about to change
 * @param doing such as {@code adding node 4} or {@code rejoining}; empty when nothing is done here
 */
public record VoterMovement(
    List<NodeId> voters, List<NodeId> listeners, boolean settled, String doing) {

  public VoterMovement {
    voters = List.copyOf(voters);
    listeners = List.copyOf(listeners);
  }
}
