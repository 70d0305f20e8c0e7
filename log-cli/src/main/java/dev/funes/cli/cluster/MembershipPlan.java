package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterMember;
import dev.funes.client.ClusterNode;
import dev.funes.client.NodeDuty;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The changes that give a cluster the listed nodes. It includes changes that were begun.
 *
 * @param replacements the successor of each lost node
 * @param additions nodes that are no members yet, or have no data
 */
record MembershipPlan(
    Map<Integer, ClusterNode> replacements, List<Integer> removals, List<ClusterNode> additions) {
  /** Throws {@link CommandFailure} if the list would leave out a replica, or reuses an id. */
  static MembershipPlan of(ClusterDescription cluster, List<ClusterNode> listed) {
    Map<Integer, ClusterNode> byId = new LinkedHashMap<>();
    for (ClusterNode node : listed) {
      if (cluster.removedNodes().contains(node.nodeId())) {
        throw conflict(
            "node %d was removed, and its id cannot be reused; give it a new id"
                .formatted(node.nodeId()));
      }
      byId.put(node.nodeId(), node);
    }
    List<ClusterNode> unused =
        new ArrayList<>(listed.stream().filter(node -> isUnused(cluster, node.nodeId())).toList());
    Map<Integer, ClusterNode> replacements = new TreeMap<>();
    List<Integer> removals = new ArrayList<>();
    for (ClusterMember member : cluster.members()) {
      int id = member.node().nodeId();
      if (member.successor() != null) {
        ClusterNode successor = byId.get(member.successor());
        if (successor == null || byId.containsKey(id)) {
          throw conflict(
              "node %d is being replaced; list node %d instead".formatted(id, member.successor()));
        }
        replacements.put(id, successor);
      } else if (!byId.containsKey(id)) {
        if (NodePlacementSummary.isEmpty(cluster, id)) {
          removals.add(id);
        } else if (!unused.isEmpty() && !responds(cluster, id)) {
          replacements.put(id, unused.removeFirst());
        } else {
          throw conflict(whyNeeded(cluster, id));
        }
      }
    }
    return new MembershipPlan(replacements, removals, unused);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    replacements.forEach((id, successor) ->
        lines.add("replace node %d with node %d".formatted(id, successor.nodeId())));
    removals.forEach(id -> lines.add("remove node " + id));
    additions.forEach(node -> lines.add("add node " + node.nodeId()));
    return lines;
  }

  private static String whyNeeded(ClusterDescription cluster, int id) {
    String advice =
        cluster.nodes().stream()
            .filter(node -> !node.reachable())
            .map(node -> node.address().nodeId())
            .findFirst()
            .map(down ->
                "node %d is down; if its data is lost, list a new node in its place"
                    .formatted(down))
            .orElse("run 'funes cluster drain %d' first".formatted(id));
    return "node %d is not listed, but may still have replicas; %s".formatted(id, advice);
  }

  private static boolean isUnused(ClusterDescription cluster, int id) {
    ClusterMember member = NodePlacementSummary.member(cluster, id);
    return member == null
        || (member.duty() == NodeDuty.ACTIVE
            && cluster.members().stream().noneMatch(each -> Objects.equals(each.successor(), id))
            && cluster.raftGroups().stream()
                .noneMatch(
                    group -> group.raftGroup() != 0 && group.placement().wished().contains(id)));
  }

  private static boolean responds(ClusterDescription cluster, int id) {
    return cluster.nodes().stream()
        .anyMatch(node -> node.address().nodeId() == id && node.reachable());
  }

  private static CommandFailure conflict(String message) {
    return new CommandFailure(ExitCode.CONFLICT, message);
  }
}
