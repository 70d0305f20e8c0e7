package dev.funes.broker.diagnostics;

import dev.funes.broker.Broker;
import dev.funes.broker.PrintableText;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.PartitionMoveStatus.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports the partition moves that are stuck, as far as the caller may see them. */
final class MoveRules {
  private static final String CODE = "move-stuck";
  private static final int REPORTED_MAX = 5;
  private static final int PROBLEM_LENGTH_MAX = 300;

  private MoveRules() {}

  static CompletableFuture<List<Finding>> check(Broker broker, RequestContext context) {
    if (broker.view().placement().moves().all().isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return DiagnosticSources.read(() -> broker.cluster().partitionMoves().list(context))
        .thenApply(moves -> moves.map(MoveRules::check).orElseGet(MoveRules::unlisted));
  }

  /** Returns the move that holds up the others first. */
  static List<Finding> check(List<PartitionMoveStatus> moves) {
    FindingCollector findings = new FindingCollector();
    long undecided = moves.stream().filter(move -> !isDecided(move)).count();
    moves.stream()
        .filter(move -> !move.getProblem().isEmpty())
        .sorted(Comparator.comparing(MoveRules::isDecided))
        .limit(REPORTED_MAX)
        .forEach(move -> {
          if (isDecided(move)) {
            unfinished(move, findings);
          } else {
            stuck(move, undecided - 1, findings);
          }
        });
    return findings.list();
  }

  private static void stuck(PartitionMoveStatus move, long waiting, FindingCollector findings) {
    findings
        .warning(
            CODE,
            move.getPhase() == Phase.WAITING
                ? sentence(move, "continue")
                : "%s It holds up %sany compaction of the partition."
                    .formatted(
                        sentence(move, "continue"),
                        waiting == 0 ? "" : FindingPhrases.count(waiting, "other move") + " and "))
        .advice(
            "Remove the cause, and the move continues by itself. Or cancel it with 'funes topic move %s:%d --cancel'."
                .formatted(FindingPhrases.argument(move.getTopic(), "TOPIC"), move.getPartition()));
  }

  private static void unfinished(PartitionMoveStatus move, FindingCollector findings) {
    findings
        .warning(CODE, sentence(move, "finish"))
        .advice(
            "It finishes by itself once both Raft groups have a leader. Run 'funes cluster status' to see which nodes are missing.");
  }

  private static List<Finding> unlisted() {
    FindingCollector findings = new FindingCollector();
    findings
        .warning(CODE, "The unfinished partition moves could not be listed in time.")
        .advice("Moves need a quorum of the metadata. Check it with 'funes cluster status'.");
    return findings.list();
  }

  private static String sentence(PartitionMoveStatus move, String verb) {
    return "The move of %s from Raft group %d to %d cannot %s: %s."
        .formatted(
            move.getTopic().isEmpty() ? "a partition" : move.getTopic() + ":" + move.getPartition(),
            move.getFromRaftGroup(),
            move.getToRaftGroup(),
            verb,
            PrintableText.of(move.getProblem(), PROBLEM_LENGTH_MAX));
  }

  private static boolean isDecided(PartitionMoveStatus move) {
    return move.getPhase() == Phase.SWITCHED || move.getPhase() == Phase.CANCELLED;
  }
}
