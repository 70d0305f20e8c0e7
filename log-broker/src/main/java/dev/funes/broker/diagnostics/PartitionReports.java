package dev.funes.broker.diagnostics;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PrintableText;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.CompactionReport;
import dev.funes.proto.v1.HeldPartition;
import dev.funes.proto.v1.HoldingTransaction;
import dev.funes.proto.v1.ReplicaReport;
import dev.funes.proto.v1.ReportPartitionsRequest;
import dev.funes.proto.v1.ReportPartitionsResponse;
import dev.funes.replication.compaction.PartitionCompaction;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Reports the open transactions and the compaction of partitions. It applies no access rules. */
final class PartitionReports {
  /** Leaves time to describe the transactions afterwards. */
  private static final int RESPONSE_MILLIS_MAX = 1_500;

  private static final int PROBLEM_LENGTH_MAX = 200;

  private final MonitoredNode node;
  private final Replica replica;

  PartitionReports(MonitoredNode node) {
    this.node = node;
    this.replica = node.routing().replica();
  }

  /**
   * Returns one report for each Raft group: the leader's, or else that of another replica, because
   * a transaction cannot end on a partition without a leader. Never fails.
   */
  CompletableFuture<List<ReplicaReport>> collect(List<String> topics, boolean compaction) {
    ClusterView view = replica.view();

    ReportPartitionsRequest request =
        ReportPartitionsRequest.newBuilder()
            .addAllTopicIds(
                topics.stream()
                    .map(view::topic)
                    .filter(Objects::nonNull)
                    .map(Topic::topicId)
                    .toList())
            .setCompaction(compaction)
            .build();
    return BlockingProbes.all(
            view.placement().nodes().stream().map(each -> ask(each.id(), request)).toList())
        .thenApply(PartitionReports::preferLeaders);
  }

  private static List<ReplicaReport> preferLeaders(List<ReportPartitionsResponse> responses) {
    Map<Integer, ReplicaReport> chosen = new TreeMap<>();
    responses.stream()
        .flatMap(response -> response.getReplicasList().stream())
        .forEach(
            report -> chosen.merge(report.getRaftGroup(), report, (a, b) -> b.getLeads() ? b : a));
    return List.copyOf(chosen.values());
  }

  private CompletableFuture<ReportPartitionsResponse> ask(
      NodeId id, ReportPartitionsRequest request) {
    var response =
        id.equals(replica.self())
            ? own(request)
            : node.peers()
                .call(
                    id,
                    request,
                    ReportPartitionsResponse.class,
                    RESPONSE_MILLIS_MAX,
                    BrokerErrors::unavailable);
    return response.exceptionally(_ -> ReportPartitionsResponse.getDefaultInstance());
  }

  CompletableFuture<ReportPartitionsResponse> own(ReportPartitionsRequest request) {
    return CompletableFuture.supplyAsync(
        () -> {
          ClusterView view = replica.view();
          List<Topic> topics =
              request.getTopicIdsList().stream().map(view::topic).filter(Objects::nonNull).toList();
          ReportPartitionsResponse.Builder response = ReportPartitionsResponse.newBuilder();
          for (DataGroup group : replica.dataGroups()) {
            response.addReplicas(report(group, topics, request.getCompaction()));
          }
          return response.build();
        },
        node.executor());
  }

  private ReplicaReport report(DataGroup group, List<Topic> topics, boolean compaction) {
    ReplicaReport.Builder report =
        ReplicaReport.newBuilder().setRaftGroup(group.id().value()).setLeads(group.leads());
    List<HoldingTransaction> holders = new ArrayList<>();
    for (Topic topic : topics) {
      for (PartitionId id : topic.partitions().toList()) {
        PartitionLog log = group.log(id);
        if (log != null) {
          holder(group, topic, id, log.endOffset()).ifPresent(holders::add);
          PartitionCompaction progress =
              compaction && topic.isCompacted() ? replica.compactor().progress(id) : null;
          if (progress != null) {
            report.addCompaction(compaction(id, progress, log.endOffset()));
          }
        }
      }
    }
    return report.addAllTransactions(TransactionFacts.oldest(holders)).build();
  }

  private Optional<HoldingTransaction> holder(
      DataGroup group, Topic topic, PartitionId id, long endOffset) {
    return group.openSlots(id).stream()
        .filter(slot -> slot.hasRecords())
        .min(Comparator.comparingLong(slot -> slot.firstOffset()))
        .map(slot ->
            HoldingTransaction.newBuilder()
                .setTransactionalId(slot.transactionalId())
                .setNumber(slot.number())
                .setOpenMillis(node.clock().millis() - slot.openedMillis())
                .addPartitions(
                    HeldPartition.newBuilder()
                        .setTopic(topic.name())
                        .setPartition(id.partition())
                        .setHeldOffsets(Math.max(0, endOffset - slot.firstOffset())))
                .build());
  }

  private static CompactionReport compaction(
      PartitionId id, PartitionCompaction progress, long endOffset) {
    return CompactionReport.newBuilder()
        .setPartition(id.partition())
        .setDirtyBytes(progress.dirtyBytes())
        .setHasNewerRecords(progress.cleanableOffset() < endOffset)
        .setDue(progress.due() || progress.running())
        .setProblem(
            PrintableText.of(
                Objects.requireNonNullElse(progress.problem(), ""), PROBLEM_LENGTH_MAX))
        .build();
  }
}
