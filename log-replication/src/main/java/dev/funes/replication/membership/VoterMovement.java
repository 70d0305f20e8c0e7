package dev.funes.replication.membership;

import dev.funes.cluster.NodeId;
import java.util.List;

/**
 * One node's view of a Raft group's voters and of any membership change in progress.
 *
 * @param voters the voters in this node's Raft log; empty if it has no replica, or one that waits
 *     to be added
 * @param listeners the replicas that do not vote
 * @param settled true if the voters are committed and no change is pending
 * @param doing this node's activity, such as {@code adding node 4} or {@code rejoining}; empty if
 *     it has none
 */
public record VoterMovement(
    List<NodeId> voters, List<NodeId> listeners, boolean settled, String doing) {

  public VoterMovement {
    voters = List.copyOf(voters);
    listeners = List.copyOf(listeners);
  }
}
