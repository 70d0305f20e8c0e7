package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Phase;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Send;
import dev.funes.chaos.history.KeyedOp.Step;
import java.util.HashSet;
import java.util.Set;

/**
 * C18: if a commit succeeded, or any record of its transaction was read, then every read returns
 * all of the transaction's records in its range. C15 applies the same rule to compacted partitions.
 */
final class AtomicTransactions implements Check {
  @Override
  public String name() {
    return "C18";
  }

  @Override
  public String title() {
    return "transactions are atomic and durable";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasTransactions(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    for (Read read : facts.reads(Kind.INPUT)) {
      verdict.count("reads", 1);
      for (Send send : facts.missing(read)) {
        verdict.red(
            read.nanos(),
            "%s lacks record %d at offset %d, so transaction %d is %s"
                .formatted(
                    facts.describe(read),
                    send.id(),
                    facts.offset(send),
                    send.transaction(),
                    facts.wasSeen(send.transaction()) ? "torn" : "lost"));
      }
    }
    Set<Long> unknown = new HashSet<>();
    for (Send send : facts.sends.values()) {
      long transaction = send.transaction();
      KeyedFacts.Fate fate = facts.fate(send);
      if (transaction == KeyedOp.NO_TRANSACTION || fate == KeyedFacts.Fate.ABORTED) {
        continue;
      }
      if (!facts.reached(transaction, Phase.COMMITTED)) {
        unknown.add(transaction);
      }
      if (fate == KeyedFacts.Fate.COMMITTED && facts.offset(send) < 0) {
        verdict.red(
            send.nanos(),
            "%s: record %d was never acknowledged or read, so transaction %d is torn"
                .formatted(facts.name(send.part()), send.id(), transaction));
      }
    }
    facts.requireOfEveryWriter(history.all(Step.class), Phase.COMMITTED, verdict);
    return verdict.count("commits with an unknown outcome", unknown.size()).done("reads");
  }
}
