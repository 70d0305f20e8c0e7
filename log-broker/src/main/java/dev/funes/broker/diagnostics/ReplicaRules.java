package dev.funes.broker.diagnostics;

import dev.funes.broker.cluster.ClusterAdmin;
import dev.funes.proto.v1.CheckpointCopy;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeScrub;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import dev.funes.proto.v1.Severity;
import dev.funes.units.Amounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds what is wrong with the replicas of some Raft groups, and with the nodes that hold them. */
final class ReplicaRules {
  private ReplicaRules() {}

  /**
   * Reports Raft groups without a leader.
   *
   * @param groups at least one, and none of them available
   * @param effect a sentence that says what is unavailable
   */
  static void unavailable(
      ClusterFacts cluster,
      List<RaftGroup> groups,
      String code,
      String effect,
      FindingCollector findings) {
    List<RaftGroup> lost = groups.stream().filter(each -> cluster.spareVoters(each) < 0).toList();
    if (lost.isEmpty()) {
      findings
          .problem(
              code,
              effect
                  + " A majority of the replicas is running, so an election should end within seconds.")
          .advice("If this lasts, run 'funes doctor' to check that the nodes reach each other.");
      return;
    }
    Map<String, List<Integer>> byNeed = new LinkedHashMap<>();
    Set<Integer> down = new TreeSet<>();
    for (RaftGroup group : lost) {
      down.addAll(cluster.unreachableVoters(group));
      byNeed
          .computeIfAbsent(need(cluster, group), _ -> new ArrayList<>())
          .add(group.getRaftGroup());
    }
    StringBuilder text = new StringBuilder(effect);
    byNeed.forEach((need, ids) ->
        text.append(
            " %s %s %s for a quorum."
                .formatted(
                    FindingPhrases.named("Raft group", ids),
                    FindingPhrases.verb(ids, "needs", "need"),
                    need)));
    findings
        .problem(code, text.toString())
        .advice(
            "Start "
                + FindingPhrases.named("node", down)
                + ", or restore the network between the nodes.")
        .with(FindingFigures.count("Raft groups without a quorum", lost.size()))
        .with(FindingFigures.count("unreachable nodes", down.size()));
  }

  private static String need(ClusterFacts cluster, RaftGroup group) {
    List<Integer> down = cluster.unreachableVoters(group);
    int needed = -cluster.spareVoters(group);
    return (needed == down.size() ? "" : needed + " of ") + FindingPhrases.named("node", down);
  }

  /** Reports the replicas on one node that are stalled, copying a checkpoint or far behind. */
  static void progress(
      List<RaftGroup> groups, int node, Severity ifStalled, FindingCollector findings) {
    List<Integer> behind = new ArrayList<>();
    long entries = 0;
    for (RaftGroup group : groups) {
      for (RaftReplica replica : group.getReplicasList()) {
        if (replica.getAddress().getNodeId() != node) {
          continue;
        }
        if (!replica.getStall().isEmpty()) {
          stalled(group, replica, ifStalled, findings);
        } else if (replica.hasCopying()) {
          copying(group, replica, findings);
        } else if (replica.getLagEntries() > ClusterAdmin.LAG_ENTRIES_MAX
            || group.containsLaggingFollowers(node)) {
          behind.add(group.getRaftGroup());
          entries += replica.getLagEntries();
        }
      }
    }
    if (!behind.isEmpty()) {
      findings
          .warning(
              "replica-behind",
              "Node %d is %s Raft entries behind in %s. Writes depend on the other replicas until it has caught up."
                  .formatted(
                      node, Amounts.count(entries), FindingPhrases.named("Raft group", behind)))
          .advice(
              "This is normal after a restart. If the number grows, run 'funes doctor' to check the node's disk.")
          .with(FindingFigures.count("entries behind", entries));
    }
  }

  private static void stalled(
      RaftGroup group, RaftReplica replica, Severity severity, FindingCollector findings) {
    findings
        .add(
            severity,
            "replica-stalled",
            "Node %d makes no progress in Raft group %d: %s."
                .formatted(
                    replica.getAddress().getNodeId(), group.getRaftGroup(), replica.getStall()))
        .advice(
            "Read the node's log, and check its disk and network. Restart the node if it does not recover.")
        .with(FindingFigures.count("entries behind", replica.getLagEntries()));
  }

  private static void copying(RaftGroup group, RaftReplica replica, FindingCollector findings) {
    CheckpointCopy copy = replica.getCopying();
    findings
        .warning(
            "copying-checkpoint",
            "Node %d is copying a checkpoint of Raft group %d from node %d. The entries that it needs are no longer in the Raft log."
                .formatted(
                    replica.getAddress().getNodeId(), group.getRaftGroup(), copy.getFromNodeId()))
        .advice("Wait for the copy to finish before you stop another node.")
        .with(FindingFigures.bytes("copied", copy.getDoneBytes()))
        .with(FindingFigures.bytes("checkpoint size", copy.getTotalBytes()));
  }

  /** Reports a full disk and corrupt segments. */
  static void storage(Node node, Severity ifCorrupt, FindingCollector findings) {
    int id = node.getAddress().getNodeId();
    if (node.getDiskShort()) {
      findings
          .problem(
              "disk-full",
              "The disk of node %d is full, so partitions with a replica on it reject new records."
                  .formatted(id))
          .advice(
              "Enlarge the disk, shorten the retention with 'funes topic alter --allow-data-loss', or delete records with 'funes topic trim'.")
          .with(FindingFigures.bytes("free", node.getDataBytesFree()))
          .with(FindingFigures.bytes("reserve", node.getDiskReserveBytes()));
    }
    corruption(node, ifCorrupt, findings);
  }

  static void corruption(Node node, Severity ifCorrupt, FindingCollector findings) {
    int id = node.getAddress().getNodeId();
    NodeScrub scrub = node.getScrub();
    if (scrub.getDamagedSegments() > 0) {
      findings
          .add(
              ifCorrupt,
              "corrupt-segments",
              "Node %d has %s that it has not repaired yet. It reports: %s."
                  .formatted(
                      id,
                      FindingPhrases.count(scrub.getDamagedSegments(), "corrupt segment"),
                      scrub.getProblem()))
          .advice(
              "The node repairs segments from other replicas, so keep the other nodes running. Check its disk for hardware errors.")
          .with(FindingFigures.count("corrupt segments", scrub.getDamagedSegments()));
    }
  }
}
