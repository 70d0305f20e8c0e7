package dev.funes.cli.cluster;

import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterMember;
import dev.funes.client.FunesException;
import dev.funes.client.NodeDuty;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Names the nodes that hold up all moves: a Raft group moves only while every active one is up. */
final class MoveObstacles {
  private MoveObstacles() {}

  /** Returns null unless a change is waiting for an unreachable node. */
  static @Nullable String of(ClusterDescription cluster) {
    List<Integer> down = unreachable(cluster);
    return down.isEmpty() || !hasChange(cluster) ? null : "moves are waiting because " + are(down);
  }

  /** Warns if the moves that take Raft groups off a node cannot start. */
  static void warn(CommandSpec spec, Admin admin, int leaving) {
    List<Integer> down;
    try {
      down = unreachable(admin.describeCluster()).stream().filter(id -> id != leaving).toList();
    } catch (FunesException e) {
      return; // The request itself has succeeded, and the caller may lack DESCRIBE.
    }
    if (!down.isEmpty()) {
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "warning: %s, and no raft group moves until every remaining node responds or is replaced"
              .formatted(are(down)));
      err.flush();
    }
  }

  /** A Raft group without known voters counts as a move, although none may be planned. */
  private static boolean hasChange(ClusterDescription cluster) {
    long unknown =
        cluster.raftGroups().stream()
            .filter(group -> group.raftGroup() != 0 && group.placement().voters().isEmpty())
            .count();
    return cluster.movesLeft() > unknown
        || cluster.balancing()
        || cluster.members().stream().anyMatch(member -> member.duty() == NodeDuty.REPLACED);
  }

  private static List<Integer> unreachable(ClusterDescription cluster) {
    return cluster.nodes().stream()
        .filter(node -> !node.reachable())
        .map(node -> node.address().nodeId())
        .filter(id -> {
          ClusterMember member = NodePlacementSummary.member(cluster, id);
          return member != null && member.duty() == NodeDuty.ACTIVE;
        })
        .toList();
  }

  private static String are(List<Integer> nodes) {
    return (nodes.size() == 1 ? "node %s is unreachable" : "nodes %s are unreachable")
        .formatted(ReplicaMovePrinter.ids(nodes));
  }
}
