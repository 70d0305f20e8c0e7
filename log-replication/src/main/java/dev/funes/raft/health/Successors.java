package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.paths.PathMap;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** Chooses the follower that should take over a Raft group from this node. */
public final class Successors {
  private static final int SILENT_MILLIS_MAX = 3_000;

  private Successors() {}

  /**
   * Returns the follower with the best paths, and of those the one with the longest log. One is
   * enough, because a new leader needs many round trips to connect to each.
   */
  static Optional<NodeId> best(LedGroup group, Observation seen) {
    PathMap paths = seen.paths();
    return group.status().followers().stream()
        .filter(each -> group.status().keepsUp(each.node(), SILENT_MILLIS_MAX))
        .filter(each -> !seen.impairedPeers().contains(each.node()))
        .filter(each -> paths.isIntact() || hasQuorum(each.node(), group, paths))
        .min(
            Comparator.comparing(Follower::node, bestFirst(paths, group))
                .thenComparingLong(each -> -each.matchIndex()))
        .map(Follower::node);
  }

  private static boolean hasQuorum(NodeId leader, LedGroup group, PathMap paths) {
    Set<NodeId> voters = group.voters(paths.self());
    long replicas =
        voters.stream()
            .filter(voter -> responds(voter, group, paths) && paths.replicates(leader, voter))
            .count();
    return 2 * replicas > voters.size();
  }

  private static boolean responds(NodeId voter, LedGroup group, PathMap paths) {
    return paths.reports().containsKey(voter) || group.status().keepsUp(voter, SILENT_MILLIS_MAX);
  }

  /** A node that is cut off gives up its leaderships, however low its cost is. */
  private static Comparator<NodeId> bestFirst(PathMap paths, LedGroup group) {
    Set<NodeId> voters = group.voters(paths.self());
    return Comparator.comparing(paths::isCutOff).thenComparingInt(node -> paths.cost(node, voters));
  }

  /**
   * Compares a node with this one; negative if it is better. It must also be better by the reports
   * that both have, or each of the two could find the other better and pass a leadership back.
   */
  private static int compareWithSelf(NodeId node, LedGroup group, PathMap paths) {
    return Math.max(
        bestFirst(paths, group).compare(node, paths.self()),
        bestFirst(paths.sharedWith(node), group).compare(node, paths.self()));
  }

  /** Whether the node is known to have better paths for the Raft group than this node. */
  static boolean isBetter(NodeId node, LedGroup group, PathMap paths) {
    return paths.reports().containsKey(node) && compareWithSelf(node, group, paths) < 0;
  }

  /** Whether the node would keep a leadership that it gets only to balance the load. */
  public static boolean wouldKeep(NodeId node, LedGroup group, Observation seen) {
    PathMap paths = seen.paths();
    return !seen.impairedPeers().contains(node)
        && !group.stuck().contains(node)
        && paths.areLinked(paths.self(), node)
        && compareWithSelf(node, group, paths) <= 0;
  }
}
