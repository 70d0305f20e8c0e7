package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Appended;
import dev.funes.chaos.history.StoreOp.Found;
import dev.funes.chaos.history.StoreOp.Outage;
import dev.funes.chaos.history.StoreOp.Replayed;
import dev.funes.chaos.history.StoreOp.Setup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** C26: reads from the object store return every acknowledged record, intact and at its offset. */
final class TierKept implements Check {
  @Override
  public String name() {
    return "C26";
  }

  @Override
  public String title() {
    return "tiering loses no record";
  }

  @Override
  public boolean appliesTo(History history) {
    return history.all(Setup.class).stream().anyMatch(Setup::tiering);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    List<Appended> appended = history.all(Appended.class);
    List<Replayed> reads = history.all(Replayed.class);
    for (int i = 0; i < StoreOp.TIERED_PARTITIONS; i++) {
      int partition = i;
      List<Appended> own = appended.stream().filter(each -> each.partition() == partition).toList();
      reads.stream()
          .filter(read -> read.partition() == partition)
          .forEach(read -> compare(read, own, verdict));
      if (reads.stream().noneMatch(read -> read.complete() && read.partition() == partition)) {
        verdict.red("%s-%d was not read at the end".formatted(StoreOp.TIERED_TOPIC, partition));
      }
    }
    for (Outage outage : history.all(Outage.class)) {
      verdict
          .count("outages", 1)
          .count("objects lost", outage.objectsLost())
          .count("outages that a node reported", outage.reports() > 0 ? 1 : 0);
    }
    if (history.all(Setup.class).getFirst().failing()) {
      verdict.require("outages that a node reported");
    }
    return verdict.count("acknowledged", appended.size()).done("records compared in the store");
  }

  private static void compare(Replayed read, List<Appended> appended, Verdict.Builder verdict) {
    String subject =
        "%s read of %s-%d"
            .formatted(read.complete() ? "the final" : "a", StoreOp.TIERED_TOPIC, read.partition());
    Map<Long, Long> ids = new HashMap<>();
    Set<Long> seen = new HashSet<>();
    long next = read.fromOffset();
    for (Found found : read.records()) {
      if (found.offset() != next) {
        verdict.red(
            read.nanos(),
            "%s got offset %d instead of %d".formatted(subject, found.offset(), next));
      }
      if (found.id() < 0 || !seen.add(found.id())) {
        verdict.red(
            read.nanos(),
            "%s has a corrupt or repeated record at offset %d".formatted(subject, found.offset()));
      }
      ids.put(found.offset(), found.id());
      next = found.offset() + 1;
    }
    for (Appended each : appended) {
      if (read.complete() || ids.containsKey(each.offset())) {
        verdict.count(
            "records compared in the store", each.offset() < read.localStartOffset() ? 1 : 0);
        if (ids.getOrDefault(each.offset(), -1L) != each.id()) {
          verdict.red(
              each.nanos(),
              "%s lacks record %d at offset %d".formatted(subject, each.id(), each.offset()));
        }
      }
    }
  }
}
