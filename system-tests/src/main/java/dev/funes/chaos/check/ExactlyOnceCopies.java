package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp.Ending;
import dev.funes.chaos.history.KeyedOp.GroupOffset;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Seen;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * C19: each group that copies the input in transactions has copied every committed record exactly
 * once, and has committed the offset after it. A transaction that commits its records without its
 * offsets shows as a duplicate, and the opposite as a missing copy.
 */
final class ExactlyOnceCopies implements Check {
  @Override
  public String name() {
    return "C19";
  }

  @Override
  public String title() {
    return "records and group offsets are committed together";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasTransactions(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    for (String group : facts.plan.groups()) {
      Map<Long, Integer> copies = new HashMap<>();
      for (int part : facts.plan.numbers(Kind.COPY)) {
        if (facts.plan.parts().get(part).topic().equals(group)) {
          NavigableMap<Long, Seen> log = facts.finalLog(part);
          log.values().forEach(seen -> copies.merge(seen.id(), 1, Integer::sum));
          compareReads(facts, part, log, verdict);
        }
      }
      verdict.count("records copied", copies.size());
      if (copies.isEmpty()) {
        verdict.red("group %s copied nothing".formatted(group));
      }
      for (int part : facts.plan.numbers(Kind.INPUT)) {
        for (Seen input : facts.finalLog(part).values()) {
          int count = copies.getOrDefault(input.id(), 0);
          if (count != 1) {
            verdict.red(
                "group %s copied record %d, at offset %d of %s, %d times"
                    .formatted(group, input.id(), input.offset(), facts.name(part), count));
          }
        }
      }
    }
    for (Ending ending : history.all(Ending.class)) {
      for (GroupOffset committed : ending.offsets()) {
        NavigableMap<Long, Seen> input = facts.finalLog(committed.part());
        if (!input.isEmpty() && committed.offset() <= input.lastKey()) {
          verdict.red(
              "group %s has committed offset %d of %s, whose last record is at offset %d"
                  .formatted(
                      committed.group(),
                      committed.offset(),
                      facts.name(committed.part()),
                      input.lastKey()));
        }
      }
    }
    return verdict.done("records copied");
  }

  /** The copiers record no transactions, so the final log tells which copies were committed. */
  private static void compareReads(
      KeyedFacts facts, int part, NavigableMap<Long, Seen> log, Verdict.Builder verdict) {
    for (Read read : facts.reads) {
      if (read.part() == part
          && !List.copyOf(KeyedFacts.within(log, read).values()).equals(read.records())) {
        verdict.red(
            read.nanos(),
            "%s has other records from offset %d to %d than were committed"
                .formatted(facts.describe(read), read.fromOffset(), read.nextOffset()));
      }
    }
  }
}
