package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KafkaPlan;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The part of C0 that covers Kafka clients. Every producer had records acknowledged, every reader
 * read past the last of them, and every group committed past it.
 */
final class KafkaProgress {
  private record Position(String consumer, int part) {}

  private final History history;
  private final Verdict.Builder verdict;
  private final Set<Integer> producers = new HashSet<>();
  private final Map<Integer, Long> acknowledgedEnds = new TreeMap<>();
  private final Map<Position, Long> reached = new HashMap<>();

  private KafkaProgress(History history, Verdict.Builder verdict) {
    this.history = history;
    this.verdict = verdict;
  }

  static void check(History history, Verdict.Builder verdict) {
    KafkaPlan plan = history.info().kafka();
    KafkaProgress progress = new KafkaProgress(history, verdict);
    history.ops().stream().filter(plan::performed).forEach(progress::add);
    for (int producer : plan.producers()) {
      if (!progress.producers.contains(producer)) {
        verdict.red("Kafka producer %d had no record acknowledged".formatted(producer));
      }
    }
    plan.readers().forEach(reader -> progress.requireCaughtUp(reader, "read"));
    plan.groups().forEach(group -> progress.requireCaughtUp(group, "committed"));
  }

  private void add(Op op) {
    switch (op) {
      case Op.Write write when write.outcome() == OpOutcome.OK -> {
        verdict.count("Kafka records acknowledged", write.count());
        producers.add(write.producer());
        acknowledgedEnds.merge(write.part(), write.firstOffset() + write.count(), Math::max);
      }
      case Op.Read read -> {
        verdict.count("Kafka records read", ReadQueries.count(read));
        reached.merge(new Position(read.process(), read.part()), read.nextOffset(), Math::max);
      }
      case Op.Commit commit when commit.outcome() == OpOutcome.OK -> {
        verdict.count("Kafka commits", 1);
        reached.merge(new Position(commit.group(), commit.part()), commit.offset(), Math::max);
      }
      case Op.Commit _ -> verdict.count("Kafka commits of unknown outcome", 1);
      default -> {}
    }
  }

  private void requireCaughtUp(String consumer, String verb) {
    acknowledgedEnds.forEach((part, end) -> {
      long offset = reached.getOrDefault(new Position(consumer, part), 0L);
      if (offset < end) {
        verdict.red(
            "%s %s %s only up to offset %d; Kafka producers wrote up to %d"
                .formatted(consumer, verb, history.info().partitionName(part), offset, end));
      }
    });
  }
}
