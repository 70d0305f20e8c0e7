package dev.funes.broker.diagnostics;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.CompactionReport;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Figure;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.Partition;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.Severity;
import dev.funes.proto.v1.TopicLag;
import dev.funes.units.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Explains the state of a topic.
 *
 * @param groups the activity of the consumer groups that the principal may describe
 * @param compaction the partitions of a compacted topic that a replica has reported on
 * @param batchBytesMax the limit of this node
 */
record TopicRules(
    DescribeTopicResponse topic,
    ClusterFacts cluster,
    RecentActivity recent,
    List<GroupActivity> groups,
    ClusterView view,
    TransactionFacts transactions,
    List<CompactionReport> compaction,
    int batchBytesMax) {

  /** Clients retry a few requests whenever leadership moves. */
  private static final double ERRORS_PER_SECOND_MAX = 1;

  private static final int SKEW_FACTOR = 4;

  /** Producers fill one partition at a time, so a small topic is often uneven. */
  private static final long SKEW_RECORDS_MIN = 100_000;

  private static final int GROUPS_REPORTED_MAX = 5;

  ExplainResponse explain() {
    FindingCollector findings = new FindingCollector();
    List<RaftGroup> raftGroups =
        cluster.raftGroups(
            partitions().stream().map(Partition::getRaftGroup).collect(Collectors.toSet()));
    leaders(raftGroups, findings);
    for (Node node : cluster.nodes()) {
      int id = node.getAddress().getNodeId();
      if (raftGroups.stream().anyMatch(each -> ClusterFacts.voters(each).contains(id))) {
        // The corrupt segments may belong to other topics.
        ReplicaRules.storage(node, Severity.SEVERITY_WARNING, findings);
      }
      if (node.getReachable()) {
        ReplicaRules.progress(raftGroups, id, Severity.SEVERITY_WARNING, findings);
      }
    }
    redundancy(raftGroups, findings);
    new TransactionRules(transactions, view, cluster, findings).reportHolders();
    errors(findings);
    laggingGroups(findings);
    skew(findings);
    Topic stored = view.topic(topic.getTopic().getName());
    boolean isTiered =
        (stored != null && stored.localRetention().isOn())
            || partitions().stream().anyMatch(each -> each.getRemoteBytes() > 0);
    StoreRules.ofTopic(topic.getTopic().getName(), isTiered, cluster.nodes(), findings);
    if (stored != null && stored.isCompacted()) {
      new CompactionRules(stored, compaction, findings)
          .report(view, transactions, cluster.detailed());
    }
    if (stored != null) {
      sizeLimit(stored, findings);
    }
    if (findings.isOk()) {
      findings.okFirst(
          "healthy",
          "The topic is available: every partition has a leader, and every replica is running.");
    }
    return findings.explanation(figures());
  }

  private List<Partition> partitions() {
    return topic.getPartitionsList();
  }

  private List<Integer> partitionsIn(List<RaftGroup> raftGroups) {
    Set<Integer> ids = raftGroups.stream().map(RaftGroup::getRaftGroup).collect(Collectors.toSet());
    return partitions().stream()
        .filter(each -> ids.contains(each.getRaftGroup()))
        .map(Partition::getPartition)
        .toList();
  }

  private void leaders(List<RaftGroup> raftGroups, FindingCollector findings) {
    List<RaftGroup> unavailable =
        raftGroups.stream().filter(each -> !cluster.isAvailable(each)).toList();
    if (!unavailable.isEmpty()) {
      List<Integer> affected = partitionsIn(unavailable);
      String effect =
          "%s %s no leader and cannot accept records."
              .formatted(
                  FindingPhrases.named("Partition", affected),
                  FindingPhrases.verb(affected, "has", "have"));
      ReplicaRules.unavailable(cluster, unavailable, "no-leader", effect, findings);
    }
  }

  private void redundancy(List<RaftGroup> raftGroups, FindingCollector findings) {
    List<RaftGroup> reduced =
        raftGroups.stream()
            .filter(each -> cluster.isAvailable(each) && !cluster.unreachableVoters(each).isEmpty())
            .toList();
    if (reduced.isEmpty()) {
      return;
    }
    List<Integer> down =
        reduced.stream()
            .flatMap(each -> cluster.unreachableVoters(each).stream())
            .distinct()
            .sorted()
            .toList();
    int spare = reduced.stream().mapToInt(cluster::spareVoters).min().orElseThrow();
    int affected = partitionsIn(reduced).size();
    findings
        .warning(
            "reduced-redundancy",
            "%s %s unreachable, which leaves %s with fewer replicas.%s"
                .formatted(
                    FindingPhrases.named("Node", down),
                    FindingPhrases.verb(down, "is", "are"),
                    FindingPhrases.count(affected, "partition"),
                    spare == 0 ? " Writes continue, but stop if another node fails." : ""))
        .advice(
            "Start %s. See 'funes explain node %d'."
                .formatted(FindingPhrases.named("node", down), down.getFirst()))
        .with(FindingFigures.count("affected partitions", affected))
        .with(FindingFigures.count("further failures tolerated", spare));
  }

  private void sizeLimit(Topic stored, FindingCollector findings) {
    if (stored.allowsBatchesAbove(batchBytesMax)) {
      findings
          .warning(
              "size-limit-capped",
              "The topic's max.message.bytes has no effect, because the node's batch-bytes-max is lower.")
          .advice(
              "Lower max.message.bytes, or raise batch-bytes-max. For a default that topics may exceed, use kafka-message-bytes-max.")
          .with(FindingFigures.bytes("max.message.bytes", stored.batchBytesMax()))
          .with(FindingFigures.bytes("batch-bytes-max", batchBytesMax));
    }
  }

  private void errors(FindingCollector findings) {
    double errors = recent.mean("errors").orElse(0);
    if (errors >= ERRORS_PER_SECOND_MAX) {
      findings
          .warning(
              "request-errors",
              "Requests for the topic fail at a rate of " + Amounts.number(errors) + " per second.")
          .advice(
              "The metric funes_request_errors_total has the error codes. The clients' logs have the messages.")
          .with(FindingFigures.count("errors per minute", Math.round(errors * 60)));
    }
  }

  private void laggingGroups(FindingCollector findings) {
    Map<String, TopicLag> lagging = new TreeMap<>();
    for (GroupActivity group : groups) {
      for (TopicLag lag : group.getTopicsList()) {
        if (lag.getTopic().equals(topic.getTopic().getName())
            && GroupFacts.isBehind(
                lag.getLagRecords(), lag.getLagMillis(), lag.getRecordsPerSecond())) {
          lagging.put(group.getGroup(), lag);
        }
      }
    }
    lagging.entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().getLagRecords()))
        .limit(GROUPS_REPORTED_MAX)
        .forEach(each ->
            findings
                .warning(
                    "lagging-group",
                    "Group %s is %s behind on this topic."
                        .formatted(
                            FindingPhrases.quoted(each.getKey()),
                            FindingPhrases.count(each.getValue().getLagRecords(), "record")))
                .advice(
                    "Run 'funes explain group "
                        + FindingPhrases.argument(each.getKey(), "GROUP")
                        + "'.")
                .with(FindingFigures.records("lag", each.getValue().getLagRecords()))
                .with(
                    FindingFigures.millis("oldest unread record", each.getValue().getLagMillis())));
  }

  private void skew(FindingCollector findings) {
    if (partitions().size() < 2 || !isMeasured()) {
      return;
    }
    Partition largest =
        partitions().stream().max(Comparator.comparingLong(TopicRules::records)).orElseThrow();
    long most = records(largest);
    long others = (records() - most) / (partitions().size() - 1);
    if (most >= SKEW_RECORDS_MIN && most > SKEW_FACTOR * others) {
      findings
          .warning(
              "skew",
              "Partition %d holds %d %% of the topic's records. One member of each group has to read them all."
                  .formatted(largest.getPartition(), Math.round(100.0 * most / records())))
          .advice("Look for a frequent key, or for a producer that writes to a fixed partition.")
          .with(FindingFigures.records("largest partition", most))
          .with(FindingFigures.records("mean of the others", others));
    }
  }

  private boolean isMeasured() {
    return partitions().stream().allMatch(Partition::hasEndOffset);
  }

  private static long records(Partition partition) {
    return partition.hasRecordCount()
        ? partition.getRecordCount()
        : partition.getEndOffset() - partition.getLogStartOffset();
  }

  private long records() {
    return partitions().stream().mapToLong(TopicRules::records).sum();
  }

  private List<Figure> figures() {
    List<Figure> figures = new ArrayList<>();
    figures.add(FindingFigures.count("partitions", partitions().size()));
    if (isMeasured()) {
      figures.add(FindingFigures.records("retained", records()));
      figures.add(
          FindingFigures.bytes(
              "size", partitions().stream().mapToLong(Partition::getSizeBytes).sum()));
    }
    recent
        .mean("producedRecords")
        .ifPresent(rate -> figures.add(FindingFigures.recordRate("produced", rate)));
    recent
        .mean("fetchedRecords")
        .ifPresent(rate -> figures.add(FindingFigures.recordRate("fetched", rate)));
    return figures;
  }
}
