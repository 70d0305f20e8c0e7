package dev.funes.broker.cluster;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Summarizes the membership change in progress in a Raft group. */
final class RaftGroupState {
  private RaftGroupState() {}

  /**
   * Returns an empty string if nothing is in progress.
   *
   * @param desired the nodes that the Raft group is placed on
   * @param voters the current voters, as reported by the leader
   * @param behind the desired nodes that have not caught up
   */
  static String of(List<Integer> desired, List<Integer> voters, List<Integer> behind) {
    List<Integer> missing = desired.stream().filter(node -> !voters.contains(node)).toList();
    if (!missing.isEmpty()) {
      return "adding " + nodes(missing);
    }
    List<Integer> tooMany = voters.stream().filter(node -> !desired.contains(node)).toList();
    if (!tooMany.isEmpty()) {
      return "removing " + nodes(tooMany);
    }
    return behind.isEmpty() ? "" : nodes(behind) + " catching up";
  }

  private static String nodes(Collection<Integer> ids) {
    return (ids.size() == 1 ? "node " : "nodes ")
        + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }
}
