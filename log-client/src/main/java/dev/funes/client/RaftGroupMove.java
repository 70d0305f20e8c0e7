package dev.funes.client;

import java.util.List;
import java.util.Set;

/**
 * A change of a data Raft group's replicas or preferred leader.
 *
 * @param raftGroup the Raft group
 * @param from the node ids before the move, preferred leader first
 * @param to the node ids after the move, preferred leader first
 */
public record RaftGroupMove(int raftGroup, List<Integer> from, List<Integer> to) {
  /** Copies the lists. */
  public RaftGroupMove {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }

  /** Returns true if the set of replicas changes, and false if only the leader does. */
  public boolean movesData() {
    return !addsRaftGroup() && !Set.copyOf(from).equals(Set.copyOf(to));
  }

  /** Returns true if the Raft group is new. {@link #from} is then empty. */
  public boolean addsRaftGroup() {
    return from.isEmpty();
  }
}
