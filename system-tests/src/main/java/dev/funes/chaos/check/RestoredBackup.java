package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.RecordKey;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Appended;
import dev.funes.chaos.history.StoreOp.BackedUp;
import dev.funes.chaos.history.StoreOp.Contents;
import dev.funes.chaos.history.StoreOp.Found;
import dev.funes.chaos.history.StoreOp.Restored;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares a restored cluster with what every workload had acknowledged before its backup began.
 */
final class RestoredBackup {
  static final String COMPARED = "records compared";

  private record Place(String topic, int partition, long offset) {}

  private record Stored(String topic, long id) {}

  private final History history;
  private final BackedUp backup;
  private final Restored restored;
  private final Verdict.Builder verdict;
  private final Map<Place, Long> ids = new HashMap<>();
  private final Set<Stored> stored = new HashSet<>();

  RestoredBackup(History history, BackedUp backup, Restored restored, Verdict.Builder verdict) {
    this.history = history;
    this.backup = backup;
    this.restored = restored;
    this.verdict = verdict;
  }

  void check() {
    restored.partitions().forEach(this::index);
    FinalLogs logs = FinalLogs.of(history);
    Map<Long, String> queues = new HashMap<>();
    for (Op op : history.ops()) {
      if (op.endedNanos() >= backup.beganNanos()) {
        continue;
      }
      switch (op) {
        case Op.Write write when write.outcome() == OpOutcome.OK -> checkWrite(write, logs);
        case Op.Commit commit when commit.outcome() == OpOutcome.OK -> checkCommit(commit);
        case Appended each ->
            requireAt(new Place(StoreOp.TIERED_TOPIC, each.partition(), each.offset()), each.id());
        case QueueOp.Send send -> queues.put(send.id(), send.queue().queueName());
        case QueueOp.Confirmed each -> require(queues.getOrDefault(each.id(), ""), each.id());
        case MessageOp.Accepted each -> require(each.destination().topic(), each.id());
        default -> {}
      }
    }
    if (KeyedFacts.hasWorkload(history)) {
      checkKeyed(new KeyedFacts(history));
    }
  }

  private void index(Contents contents) {
    String name = contents.topic() + "-" + contents.partition();
    for (Found found : contents.records()) {
      ids.put(new Place(contents.topic(), contents.partition(), found.offset()), found.id());
      stored.add(new Stored(contents.topic(), found.id()));
      if (found.id() < 0) {
        red("has a corrupt record at offset %d of %s".formatted(found.offset(), name));
      }
    }
    contents
        .groupOffsets()
        .forEach((group, offset) -> {
          if (offset > contents.endOffset()) {
            red("has group %s beyond the end of %s".formatted(group, name));
          }
        });
  }

  /** Retention cannot have removed more from the backup than from its source. */
  private void checkWrite(Op.Write write, FinalLogs logs) {
    Contents contents = contents(write.part());
    long start = Math.min(contents.startOffset(), logs.startOffset(write.part()));
    long key = RecordKey.of(write.producer(), write.epoch(), write.firstSeq());
    for (long i = Math.max(0, start - write.firstOffset()); i < write.count(); i++) {
      requireAt(
          new Place(contents.topic(), contents.partition(), write.firstOffset() + i), key + i);
    }
  }

  private void checkCommit(Op.Commit commit) {
    verdict.count("commits compared", 1);
    if (contents(commit.part()).groupOffsets().getOrDefault(commit.group(), -1L)
        < commit.offset()) {
      red(
          "lacks group %s's commit of offset %d of %s"
              .formatted(
                  commit.group(), commit.offset(), history.info().partitionName(commit.part())));
    }
  }

  /** A transaction is restored completely if it was committed before, or if any of it is there. */
  private void checkKeyed(KeyedFacts facts) {
    Set<Long> acknowledged = new HashSet<>();
    Set<Long> committed = new HashSet<>();
    for (KeyedOp op : history.all(KeyedOp.class)) {
      boolean before = op.nanos() < backup.beganNanos();
      switch (op) {
        case KeyedOp.Ack ack when before -> acknowledged.add(ack.id());
        case KeyedOp.Step step when before && step.phase() == KeyedOp.Phase.COMMITTED ->
            committed.add(step.transaction());
        case KeyedOp.Send send when stored.contains(stored(facts, send)) -> {
          committed.add(send.transaction());
          if (facts.fate(send) == KeyedFacts.Fate.ABORTED) {
            red("has record %d of aborted transaction %d".formatted(send.id(), send.transaction()));
          }
        }
        default -> {}
      }
    }
    Map<List<Integer>, Long> replacedBelow = replacedBelow(facts);
    for (KeyedOp.Send send : facts.sends.values()) {
      boolean due =
          send.transaction() == KeyedOp.NO_TRANSACTION
              ? acknowledged.contains(send.id())
              : committed.contains(send.transaction());
      if (due
          && !send.tombstone()
          && facts.offset(send)
              >= replacedBelow.getOrDefault(List.of(send.part(), send.key()), -1L)) {
        require(stored(facts, send).topic(), send.id());
      }
    }
  }

  /**
   * For each compacted partition and key, the offset of its last restored record or possible
   * tombstone.
   */
  private Map<List<Integer>, Long> replacedBelow(KeyedFacts facts) {
    Map<List<Integer>, Long> offsets = new HashMap<>();
    for (KeyedOp.Send send : facts.sends.values()) {
      boolean mayDelete = send.tombstone() && facts.visibleFromNanos(send) < backup.nanos();
      if (facts.kind(send.part()) == KeyedOp.Kind.COMPACTED
          && (mayDelete || stored.contains(stored(facts, send)))) {
        offsets.merge(
            List.of(send.part(), send.key()),
            facts.offset(send) < 0 ? Long.MAX_VALUE : facts.offset(send),
            Math::max);
      }
    }
    return offsets;
  }

  private static Stored stored(KeyedFacts facts, KeyedOp.Send send) {
    return new Stored(facts.plan.parts().get(send.part()).topic(), send.id());
  }

  /** A partition of the scenario's workload, which is empty if it was not restored. */
  private Contents contents(int part) {
    String topic = history.info().topicOf(part).name();
    int partition = history.info().indexInTopic(part);
    return restored.partitions().stream()
        .filter(each -> each.topic().equals(topic) && each.partition() == partition)
        .findAny()
        .orElseGet(() -> new Contents(topic, partition, 0, 0, List.of(), Map.of()));
  }

  private void requireAt(Place place, long id) {
    verdict.count(COMPARED, 1);
    if (ids.getOrDefault(place, -1L) != id) {
      red(
          "lacks the record at offset %d of %s-%d"
              .formatted(place.offset(), place.topic(), place.partition()));
    }
  }

  private void require(String topic, long id) {
    verdict.count(COMPARED, 1);
    if (!stored.contains(new Stored(topic, id))) {
      red("lacks record %d of %s".formatted(id, topic));
    }
  }

  private void red(String problem) {
    verdict.red(backup.beganNanos(), "backup " + backup.backup() + " " + problem);
  }
}
