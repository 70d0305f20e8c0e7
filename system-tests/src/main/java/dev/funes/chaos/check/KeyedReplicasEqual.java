package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Stored;
import java.util.List;

/**
 * C16: the replicas of compacted and transactional partitions hold the same bytes, fillers, markers
 * and aborted batches included, and serve the same records.
 */
final class KeyedReplicasEqual implements Check {
  private static final int REPLICAS = 3;

  @Override
  public String name() {
    return "C16";
  }

  @Override
  public String title() {
    return "compacted and transactional replicas are identical";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasWorkload(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    for (int number = 0; number < facts.plan.parts().size(); number++) {
      int part = number;
      List<Stored> files =
          history.all(Stored.class).stream().filter(each -> each.part() == part).toList();
      List<Read> finals =
          facts.reads.stream()
              .filter(read -> read.scope() == Scope.FINAL && read.part() == part)
              .toList();
      long served = finals.stream().filter(read -> read.node() != 0).count();
      if (files.size() < REPLICAS || served < REPLICAS) {
        verdict.red(
            "%s: %d replicas were read and %d were verified on disk; expected %d"
                .formatted(facts.name(part), served, files.size(), REPLICAS));
      }
      for (Stored stored : files) {
        Stored first = files.getFirst();
        if (stored.endOffset() != first.endOffset() || !stored.sha256().equals(first.sha256())) {
          verdict.red(
              "%s: the files differ between %s and %s".formatted(facts.name(part), first, stored));
        }
      }
      for (Read read : finals) {
        if (!read.records().equals(finals.getFirst().records())) {
          verdict.red(
              read.nanos(),
              "%s differs from %s"
                  .formatted(facts.describe(read), facts.describe(finals.getFirst())));
        }
      }
      verdict.count("replicas by files", files.size()).count("final reads", finals.size());
    }
    return verdict.done("final reads");
  }
}
