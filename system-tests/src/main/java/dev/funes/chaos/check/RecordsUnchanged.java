package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp.Failed;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.chaos.history.KeyedOp.Send;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * C14: a keyed record keeps the offset at which it was acknowledged, and its content. No record is
 * at two offsets, no offset has two records, and every read is in order.
 */
final class RecordsUnchanged implements Check {
  @Override
  public String name() {
    return "C14";
  }

  @Override
  public String title() {
    return "keyed records keep their offsets and content";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasWorkload(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    Map<List<Long>, Long> idAt = new HashMap<>();
    for (Send send : facts.sends.values()) {
      long offset = facts.offset(send);
      Long other = offset < 0 ? null : idAt.put(List.of((long) send.part(), offset), send.id());
      if (other != null) {
        verdict.red(
            send.nanos(),
            "%s: records %d and %d both have offset %d"
                .formatted(facts.name(send.part()), other, send.id(), offset));
      }
    }
    for (Read read : facts.reads) {
      long next = read.fromOffset();
      for (Seen seen : read.records()) {
        String problem = seen.offset() < next ? "out of order" : problem(facts, read, seen);
        if (problem != null) {
          verdict.red(
              read.nanos(),
              "%s has record %d at offset %d, %s"
                  .formatted(facts.describe(read), seen.id(), seen.offset(), problem));
        }
        next = seen.offset() + 1;
      }
      verdict.count("records read", read.records().size());
    }
    for (String reader : facts.plan.readers()) {
      requireReads(facts, reader, verdict);
    }
    history.all(Failed.class).stream()
        .collect(Collectors.groupingBy(Failed::error, TreeMap::new, Collectors.counting()))
        .forEach((error, count) ->
            verdict.note("clients recovered from %d x %s".formatted(count, error)));
    return verdict.count("records sent", facts.sends.size()).done("records read");
  }

  private static @Nullable String problem(KeyedFacts facts, Read read, Seen seen) {
    Send send = facts.sends.get(seen.id());
    boolean isCopy = facts.kind(read.part()) == Kind.COPY;
    if (send == null || (!isCopy && send.part() != read.part())) {
      return "which was not sent to this partition";
    }
    if (!seen.intact() || seen.key() != send.key() || seen.tombstone() != send.tombstone()) {
      return "with a changed key or value";
    }
    return isCopy || facts.offset(send) == seen.offset()
        ? null
        : "moved or duplicated from offset " + facts.offset(send);
  }

  /** The other checks prove nothing about a partition that was not read. */
  private static void requireReads(KeyedFacts facts, String reader, Verdict.Builder verdict) {
    List<Read> own = facts.reads.stream().filter(read -> read.process().equals(reader)).toList();
    if (own.stream().noneMatch(read -> read.scope() == Scope.LIVE && !read.records().isEmpty())) {
      verdict.red(reader + " read nothing during the run");
    }
    for (int number = 0; number < facts.plan.parts().size(); number++) {
      int part = number;
      if (own.stream().noneMatch(read -> read.scope() == Scope.FINAL && read.part() == part)) {
        verdict.red("%s made no final read of %s".formatted(reader, facts.name(part)));
      }
    }
  }
}
