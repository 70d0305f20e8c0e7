package dev.funes.broker.cluster;

import dev.funes.proto.v1.RaftGroupOrBuilder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Summarizes the membership change in progress in a Raft group. */
final class RaftGroupState {
  private RaftGroupState() {}

  /**
   * Returns an empty string if nothing is in progress.
   *
   * @param group has the desired voters, and the voters and listeners that its leader reports
   * @param behind the desired nodes that have not caught up
   */
  static String of(RaftGroupOrBuilder group, List<Integer> desiredListeners, List<Integer> behind) {
    List<Integer> desired =
        Stream.concat(group.getWishedList().stream(), desiredListeners.stream()).toList();
    List<Integer> actual =
        Stream.concat(group.getVotersList().stream(), group.getListenersList().stream()).toList();
    for (Map.Entry<String, List<Integer>> change :
        List.of(
            Map.entry("adding ", without(desired, actual)),
            Map.entry("promoting ", without(group.getWishedList(), group.getVotersList())),
            Map.entry("removing ", without(actual, desired)),
            Map.entry("demoting ", without(group.getVotersList(), group.getWishedList())))) {
      if (!change.getValue().isEmpty()) {
        return change.getKey() + nodes(change.getValue());
      }
    }
    return behind.isEmpty() ? "" : nodes(behind) + " catching up";
  }

  private static List<Integer> without(List<Integer> nodes, List<Integer> others) {
    return nodes.stream().filter(node -> !others.contains(node)).toList();
  }

  private static String nodes(Collection<Integer> ids) {
    return (ids.size() == 1 ? "node " : "nodes ")
        + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }
}
