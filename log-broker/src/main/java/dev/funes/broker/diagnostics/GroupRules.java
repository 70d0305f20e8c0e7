package dev.funes.broker.diagnostics;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.GroupPartition;
import dev.funes.proto.v1.RaftGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Explains the state of a consumer group. */
final class GroupRules {
  private GroupRules() {}

  static ExplainResponse explain(GroupFacts facts) {
    FindingCollector findings = new FindingCollector();
    MemberRules members = new MemberRules(facts, findings);
    LagRules lag = new LagRules(facts, findings);
    leaderless(facts, findings);
    TransactionRules transactions =
        new TransactionRules(facts.transactions(), facts.view(), facts.cluster(), findings);
    if (members.reportIfStopped()) {
      transactions.reportStaged(facts.staged());
      transactions.reportHolders();
      lag.reportRetention();
    } else {
      transactions.reportStaged(facts.staged());
      members.reportMembers();
      boolean hasAbandoned = members.reportAbandoned();
      if (facts.isBehind() && !hasAbandoned) {
        if (findings.isOk()) {
          lag.reportTrend();
        }
        lag.reportConcentration();
      }
      transactions.reportHolders();
      lag.reportRetention();
      if (findings.isEmpty()) {
        lag.reportNormalLag();
      }
      members.reportIdle();
    }
    List<GroupPartition> partitions = facts.partitions();
    return findings.explanation(
        List.of(
            FindingFigures.records("lag", GroupFacts.lag(partitions)),
            FindingFigures.millis("oldest unread record", GroupFacts.lagMillis(partitions)),
            FindingFigures.recordRate("committed in the last minute", GroupFacts.rate(partitions)),
            FindingFigures.count("members", facts.group().getMembersCount()),
            FindingFigures.count("partitions", partitions.size())));
  }

  /**
   * Explains why a group could not be described.
   *
   * @param raftGroup the Raft group that stores it
   */
  static ExplainResponse explainUndescribed(ClusterFacts cluster, int raftGroup) {
    FindingCollector findings = new FindingCollector();
    List<RaftGroup> unavailable =
        cluster.raftGroups().stream()
            .filter(each -> each.getRaftGroup() > 0 && !cluster.isAvailable(each))
            .toList();
    List<RaftGroup> own =
        unavailable.stream().filter(each -> each.getRaftGroup() == raftGroup).toList();
    if (!own.isEmpty()) {
      ReplicaRules.unavailable(
          cluster,
          own,
          "no-coordinator",
          "The group has no coordinator, so members can neither join nor commit.",
          findings);
    } else if (!unavailable.isEmpty()) {
      ReplicaRules.unavailable(
          cluster,
          unavailable,
          "no-leader",
          "The group's lag is unknown, because some partitions of the cluster have no leader.",
          findings);
    } else {
      findings
          .warning("no-response", "The group's coordinator did not describe the group in time.")
          .advice("Ask again. If this lasts, run 'funes cluster status' and 'funes doctor'.");
    }
    return findings.explanation(List.of());
  }

  private static void leaderless(GroupFacts facts, FindingCollector findings) {
    Set<Integer> affected = new HashSet<>();
    Set<Integer> unavailable =
        facts.cluster().raftGroups().stream()
            .filter(each -> !facts.cluster().isAvailable(each))
            .map(RaftGroup::getRaftGroup)
            .collect(Collectors.toSet());
    List<GroupPartition> partitions = new ArrayList<>();
    for (GroupPartition partition : facts.partitions()) {
      Topic topic = facts.view().topic(partition.getTopic());
      if (topic != null) {
        PartitionId id = new PartitionId(topic.topicId(), partition.getPartition());
        int raftGroup = facts.view().placement().raftGroupOf(id).value();
        if (unavailable.contains(raftGroup)) {
          affected.add(raftGroup);
          partitions.add(partition);
        }
      }
    }
    if (!partitions.isEmpty()) {
      ReplicaRules.unavailable(
          facts.cluster(),
          facts.cluster().raftGroups(affected),
          "no-leader",
          "The group gets no new records from "
              + GroupFacts.names(partitions)
              + ", where there is no leader.",
          findings);
    }
  }
}
