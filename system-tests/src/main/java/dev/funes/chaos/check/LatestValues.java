package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.chaos.history.KeyedOp.Send;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * C15: compaction removes a committed record only after a later one of its key can have been
 * committed, and a tombstone only after its retention. A deleted key stays deleted. Compaction must
 * have worked during the run, and must have removed every obsolete record at its end.
 */
final class LatestValues implements Check {
  private static final String GAPS = "live reads with compacted records";
  private static final String TOMBSTONES = "tombstones removed";

  private record Key(int part, int key) {
    static Key of(Send send) {
      return new Key(send.part(), send.key());
    }
  }

  @Override
  public String name() {
    return "C15";
  }

  @Override
  public String title() {
    return "compaction keeps the latest value of every key";
  }

  @Override
  public boolean appliesTo(History history) {
    return KeyedFacts.hasWorkload(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    KeyedFacts facts = new KeyedFacts(history);
    Map<Key, List<Send>> byKey =
        facts.sends.values().stream()
            .filter(send -> facts.kind(send.part()) == Kind.COMPACTED)
            .filter(send -> facts.fate(send) != KeyedFacts.Fate.ABORTED)
            .collect(Collectors.groupingBy(Key::of));
    long retentionNanos = TimeUnit.MILLISECONDS.toNanos(facts.plan.tombstoneRetentionMillis());
    long gaps = 0;
    Set<Long> removedTombstones = new HashSet<>();
    for (Read read : facts.reads(Kind.COMPACTED)) {
      List<Send> missing = facts.missing(read);
      gaps += read.scope() == Scope.LIVE && !missing.isEmpty() ? 1 : 0;
      for (Send send : missing) {
        if (isSuperseded(facts, send, byKey.getOrDefault(Key.of(send), List.of()), read)) {
          continue;
        }
        if (!send.tombstone()) {
          red(facts, read, "lacks the latest value", send, verdict);
        } else if (read.nanos() - facts.visibleFromNanos(send) < retentionNanos) {
          red(facts, read, "lacks the unexpired tombstone", send, verdict);
        } else {
          removedTombstones.add(send.id());
        }
      }
      if (read.scope() == Scope.FINAL) {
        requireOnlyLatest(facts, read, verdict);
      }
    }
    if (gaps == 0) {
      verdict.red("no read during the run found that a record had been compacted");
    }
    if (removedTombstones.isEmpty()) {
      verdict.red("no tombstone was removed");
    }
    return verdict
        .count("keys", byKey.size())
        .count(GAPS, gaps)
        .count(TOMBSTONES, removedTombstones.size())
        .done("keys");
  }

  /**
   * A value with an unknown fate is no excuse in a final read: had it been committed, that read
   * would have it or a still later record of the key, unless a tombstone came last.
   */
  private static boolean isSuperseded(KeyedFacts facts, Send send, List<Send> sameKey, Read read) {
    return sameKey.stream()
        .filter(other -> facts.offset(other) < 0 || facts.offset(other) > facts.offset(send))
        .filter(other -> facts.visibleFromNanos(other) < read.nanos())
        .anyMatch(other ->
            read.scope() == Scope.LIVE
                || other.tombstone()
                || facts.fate(other) == KeyedFacts.Fate.COMMITTED);
  }

  private static void requireOnlyLatest(KeyedFacts facts, Read read, Verdict.Builder verdict) {
    Map<Integer, Send> latest = new HashMap<>();
    facts.committed(read.part()).values().forEach(send -> latest.put(send.key(), send));
    Set<Long> present = read.records().stream().map(Seen::id).collect(Collectors.toSet());
    for (Seen seen : read.records()) {
      Send last = latest.get(seen.key());
      if (last == null || seen.offset() >= facts.offset(last)) {
        continue;
      }
      boolean resurrected = last.tombstone() && !seen.tombstone() && !present.contains(last.id());
      String problem = resurrected ? "resurrects a value" : "still has an obsolete record";
      red(
          facts,
          read,
          "%s at offset %d, from before the last record".formatted(problem, seen.offset()),
          last,
          verdict);
    }
  }

  private static void red(
      KeyedFacts facts, Read read, String problem, Send send, Verdict.Builder verdict) {
    verdict.red(
        read.nanos(),
        "%s %s of key %d, record %d at offset %d"
            .formatted(facts.describe(read), problem, send.key(), send.id(), facts.offset(send)));
  }
}
