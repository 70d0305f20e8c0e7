package dev.funes.broker.diagnostics;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.CompactionReport;
import dev.funes.proto.v1.Figure;
import dev.funes.proto.v1.HeldPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Explains why the records of a compacted topic are not compacted yet. */
final class CompactionRules {
  private final Topic topic;
  private final FindingCollector findings;

  /** The partitions that no finding covers yet. Each partition gets only its first cause. */
  private final List<CompactionReport> unexplained;

  CompactionRules(Topic topic, List<CompactionReport> partitions, FindingCollector findings) {
    this.topic = topic;
    this.findings = findings;
    this.unexplained = new ArrayList<>(partitions);
    unexplained.sort(Comparator.comparingInt(CompactionReport::getPartition));
  }

  /**
   * Adds a finding for each cause.
   *
   * @param detailed false hides the cause of a failed pass, which may describe a node's disk
   */
  void report(ClusterView view, TransactionFacts transactions, boolean detailed) {

    failing(take(each -> !each.getProblem().isEmpty()), detailed);
    PartitionMoves moves = view.placement().moves();
    moving(take(each -> each.getDue() && moves.isRunning(topic.partition(each.getPartition()))));
    due(take(CompactionReport::getDue));
    Set<Integer> held =
        transactions.holders().stream()
            .flatMap(each -> each.held().getPartitionsList().stream())
            .map(HeldPartition::getPartition)
            .collect(Collectors.toSet());
    held(take(each -> held.contains(each.getPartition())));
    belowRatio(take(each -> each.getDirtyBytes() > 0));
    recent(take(CompactionReport::getHasNewerRecords));
  }

  private List<CompactionReport> take(Predicate<CompactionReport> condition) {
    List<CompactionReport> taken = unexplained.stream().filter(condition).toList();
    unexplained.removeIf(condition);
    return taken;
  }

  private void failing(List<CompactionReport> partitions, boolean detailed) {
    if (!partitions.isEmpty()) {
      CompactionReport first = partitions.getFirst();
      String cause =
          detailed
              ? " The last pass over partition %d failed: %s."
                  .formatted(first.getPartition(), first.getProblem())
              : "";
      findings
          .problem("compaction-failing", "Compaction fails on " + names(partitions) + "." + cause)
          .advice("The leader's log has the cause. The pass is retried at least once a minute.")
          .with(dirty(partitions));
    }
  }

  private void moving(List<CompactionReport> partitions) {
    if (!partitions.isEmpty()) {
      findings
          .ok(
              "compaction-moving",
              "Compaction of " + names(partitions) + " waits for its move to another Raft group.")
          .advice("'funes cluster moves' shows the progress of the move, or why it is stuck.")
          .with(dirty(partitions));
    }
  }

  private void due(List<CompactionReport> partitions) {
    if (!partitions.isEmpty()) {
      findings
          .ok(
              "compaction-due",
              "A compaction pass is running or waiting for its turn on " + names(partitions) + ".")
          .advice(
              "Each node runs one pass at a time. If the dirty bytes keep growing, raise compaction-bytes-per-second or compaction-key-map-bytes.")
          .with(dirty(partitions));
    }
  }

  private void held(List<CompactionReport> partitions) {
    if (!partitions.isEmpty()) {
      findings.ok(
          "compaction-held",
          "Compaction of "
              + names(partitions)
              + " stops before the first record of an open transaction.");
    }
  }

  private void belowRatio(List<CompactionReport> partitions) {
    if (!partitions.isEmpty()) {
      findings
          .ok(
              "compaction-below-ratio",
              "No compaction pass is due on %s, because less than %d %% of the closed segments is dirty."
                  .formatted(names(partitions), Math.round(100 * topic.minCleanableDirtyRatio())))
          .advice(
              "To compact sooner, lower min.cleanable.dirty.ratio or set max.compaction.lag.ms.")
          .with(dirty(partitions));
    }
  }

  private void recent(List<CompactionReport> partitions) {
    if (!partitions.isEmpty()) {
      long minLagMillis = topic.minCompactionLagMillis();
      findings
          .ok(
              "compaction-open-segment",
              "The newest records of %s are not compacted yet, because their segment is still open%s."
                  .formatted(
                      names(partitions),
                      minLagMillis > 0 ? " or within the minimum compaction lag" : ""))
          .advice(
              "To bound the delay, set a maximum lag, as in 'funes topic alter %s --max-compaction-lag 1h'."
                  .formatted(FindingPhrases.argument(topic.name(), "TOPIC")))
          .with(FindingFigures.bytes("segment size", topic.partitionSettings().segmentBytes()))
          .with(FindingFigures.millis("segment age", topic.partitionSettings().segmentMillis()));
    }
  }

  private static String names(List<CompactionReport> partitions) {
    return FindingPhrases.named(
        "partition", partitions.stream().map(CompactionReport::getPartition).toList());
  }

  private static Figure dirty(List<CompactionReport> partitions) {
    return FindingFigures.bytes(
        "dirty", partitions.stream().mapToLong(CompactionReport::getDirtyBytes).sum());
  }
}
