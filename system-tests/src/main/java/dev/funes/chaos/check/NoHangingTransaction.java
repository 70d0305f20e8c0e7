package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp.Ending;
import dev.funes.chaos.history.KeyedOp.GroupOffset;
import dev.funes.chaos.history.KeyedOp.PartEnd;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import java.util.List;

/**
 * C20: once the clients have stopped and their abandoned transactions had time to expire, no
 * transaction is unfinished, no group has staged offsets, and readers reach the end of every
 * partition on every replica.
 */
final class NoHangingTransaction implements Check {
  @Override
  public String name() {
    return "C20";
  }

  @Override
  public String title() {
    return "no transaction hangs";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasTransactions(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    List<Ending> endings = history.all(Ending.class);
    if (endings.isEmpty()) {
      return verdict
          .red("the state of the transactions could not be read at the end")
          .done("partitions");
    }
    Ending ending = endings.getLast();
    ending.unfinished().forEach(each -> verdict.red(ending.nanos(), "unfinished: " + each));
    for (GroupOffset offset : ending.offsets()) {
      if (offset.pending()) {
        verdict.red(
            ending.nanos(),
            "group %s still has a staged offset for %s"
                .formatted(offset.group(), facts.name(offset.part())));
      }
    }
    for (PartEnd end : ending.ends()) {
      if (end.stableOffset() != end.endOffset()) {
        verdict.red(
            ending.nanos(),
            "%s: the stable offset is %d, and the end offset is %d"
                .formatted(facts.name(end.part()), end.stableOffset(), end.endOffset()));
      }
      for (Read read : facts.reads) {
        if (read.scope() == Scope.FINAL
            && read.part() == end.part()
            && read.nextOffset() < end.endOffset()) {
          verdict.red(
              read.nanos(),
              "%s stopped at offset %d, before the end offset %d"
                  .formatted(facts.describe(read), read.nextOffset(), end.endOffset()));
        }
      }
    }
    return verdict.count("partitions", ending.ends().size()).done("partitions");
  }
}
