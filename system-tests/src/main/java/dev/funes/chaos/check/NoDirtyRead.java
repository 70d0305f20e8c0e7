package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.RecordKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * C6: every record that was read is also in the final log, and no read returns a record that was
 * never sent or was rejected.
 */
final class NoDirtyRead implements Check {
  private record Writer(int part, int writer) {}

  private record Place(int part, long key) {}

  @Override
  public String name() {
    return "C6";
  }

  @Override
  public String title() {
    return "no record that was read disappears, and no rejected record is read";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Map<Writer, Long> sent = new HashMap<>(); // each writer's next sequence number
    Set<Place> rejected = new HashSet<>();
    for (Op op : history.ops()) {
      if (op instanceof Op.Write write) {
        long key = RecordKey.of(write.producer(), write.epoch(), write.firstSeq());
        sent.merge(
            new Writer(write.part(), RecordKey.writer(key)),
            write.firstSeq() + write.count(),
            Math::max);
        if (write.outcome() == OpOutcome.FAIL) {
          for (int i = 0; i < write.count(); i++) {
            rejected.add(new Place(write.part(), key + i));
          }
        }
      }
    }
    FinalLogs logs = FinalLogs.of(history);
    for (Op op : history.ops()) {
      if (op instanceof Op.Read read) {
        verdict.count("records read", ReadQueries.count(read));
        checkRead(read, logs, sent, rejected, history, verdict);
      }
    }
    return verdict.require("reads with a final log").done("records read");
  }

  private static void checkRead(
      Op.Read read,
      FinalLogs logs,
      Map<Writer, Long> sent,
      Set<Place> rejected,
      History history,
      Verdict.Builder verdict) {
    FinalLogs.Log last = logs.longest(read.part());
    verdict.count("reads with a final log", last == null ? 0 : 1);
    ReadQueries.forEach(
        read,
        (offset, key) -> {
          if (last != null && !last.isDeleted(offset) && last.keys.at(offset) == LongColumn.NONE) {
            red(read, offset, key, "is missing from the final log", history, verdict);
          }
          long end = sent.getOrDefault(new Writer(read.part(), RecordKey.writer(key)), 0L);
          if (RecordKey.seq(key) >= end) {
            red(read, offset, key, "was never sent", history, verdict);
          }
          if (rejected.contains(new Place(read.part(), key))) {
            red(read, offset, key, "was rejected when it was sent", history, verdict);
          }
        });
  }

  private static void red(
      Op.Read read, long offset, long key, String what, History history, Verdict.Builder verdict) {
    verdict.red(
        read.invokedNanos(),
        "%s read %s of %s at offset %d, which %s"
            .formatted(
                read.process(),
                RecordKey.text(key),
                history.info().partitionName(read.part()),
                offset,
                what));
  }
}
