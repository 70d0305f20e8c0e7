package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp.Phase;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.chaos.history.KeyedOp.Send;
import dev.funes.chaos.history.KeyedOp.Step;
import java.util.List;

/**
 * C17: a read-committed reader gets no record of a transaction that was aborted or was still open,
 * and a fenced or expired transaction is not committed.
 */
final class NoAbortedRead implements Check {
  @Override
  public String name() {
    return "C17";
  }

  @Override
  public String title() {
    return "no aborted or open transaction is read";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasTransactions(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    for (Read read : facts.reads) {
      verdict.count("records read", read.records().size());
      for (Seen seen : read.records()) {
        Send send = facts.sends.get(seen.id());
        if (send == null) {
          continue;
        }
        boolean isAborted = facts.fate(send) == KeyedFacts.Fate.ABORTED;
        if (isAborted || read.nanos() < facts.visibleFromNanos(send)) {
          verdict.red(
              read.nanos(),
              "%s has record %d at offset %d, of %s transaction %d"
                  .formatted(
                      facts.describe(read),
                      seen.id(),
                      seen.offset(),
                      isAborted ? "aborted" : "open",
                      send.transaction()));
        }
      }
    }
    List<Step> steps = history.all(Step.class);
    for (Step step : steps) {
      boolean isFenced = facts.reached(step.transaction(), Phase.FENCED);
      if (step.phase() == Phase.COMMITTED
          && (isFenced || facts.reached(step.transaction(), Phase.ABORTED))) {
        verdict.red(
            step.nanos(),
            "%s committed transaction %d after it was %s"
                .formatted(step.process(), step.transaction(), isFenced ? "fenced" : "aborted"));
      }
    }
    for (Phase phase : List.of(Phase.ABORTED, Phase.FENCED, Phase.ABANDONED)) {
      facts.requireOfEveryWriter(steps, phase, verdict);
    }
    return verdict
        .count(
            "aborted records in the logs",
            facts.sends.values().stream()
                .filter(send -> facts.fate(send) == KeyedFacts.Fate.ABORTED)
                .filter(send -> facts.offset(send) >= 0)
                .count())
        .require("records read")
        .done("aborted records in the logs");
  }
}
