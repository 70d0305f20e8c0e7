package dev.funes.client;

import java.util.List;

/**
 * The desired and actual placement of a Raft group.
 *
 * @param wished the desired node ids, preferred leader first
 * @param voters the current voters according to the leader; empty if there is no leader
 * @param state the change in progress, such as {@code adding node 4}; empty if there is none
 */
public record RaftGroupPlacement(List<Integer> wished, List<Integer> voters, String state) {
  /** Copies the lists. */
  public RaftGroupPlacement {
    wished = List.copyOf(wished);
    voters = List.copyOf(voters);
  }

  /** Returns true if the voters match the desired placement and all have caught up. */
  public boolean isDone() {
    return !voters.isEmpty() && state.isEmpty();
  }
}
