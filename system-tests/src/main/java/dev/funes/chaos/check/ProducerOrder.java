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
 * C4: a partition stores the acknowledged records of an idempotent producer in send order. Records
 * with an unknown outcome may be anywhere; late ones are only counted.
 */
final class ProducerOrder implements Check {
  @Override
  public String name() {
    return "C4";
  }

  @Override
  public String title() {
    return "a producer's records keep their order";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    FinalLogs logs = FinalLogs.of(history);
    Map<Integer, Set<Long>> unknown = unknown(history);
    Set<Integer> idempotent = new HashSet<>(history.info().idempotent());
    for (int part : logs.parts()) {
      FinalLogs.Log log = logs.longest(part);
      if (log != null) {
        checkLog(log, idempotent, unknown.getOrDefault(part, Set.of()), part, history, verdict);
      }
    }
    return verdict.count("out of order", 0).done("records");
  }

  private static Map<Integer, Set<Long>> unknown(History history) {
    Map<Integer, Set<Long>> unknown = new HashMap<>();
    for (Op op : history.ops()) {
      if (op instanceof Op.Write write && write.outcome() != OpOutcome.OK) {
        Set<Long> keys = unknown.computeIfAbsent(write.part(), _ -> new HashSet<>());
        long key = RecordKey.of(write.producer(), write.epoch(), write.firstSeq());
        for (int i = 0; i < write.count(); i++) {
          keys.add(key + i);
        }
      }
    }
    return unknown;
  }

  private static void checkLog(
      FinalLogs.Log log,
      Set<Integer> idempotent,
      Set<Long> unknown,
      int part,
      History history,
      Verdict.Builder verdict) {
    Map<Integer, Long> highest = new HashMap<>();
    Set<Long> seen = new HashSet<>();
    for (long offset = 0; offset < log.endOffset; offset++) {
      long key = log.keys.at(offset);
      if (key < 0 || !idempotent.contains(RecordKey.producer(key)) || !seen.add(key)) {
        continue; // C2 reports duplicates
      }
      long seq = RecordKey.seq(key);
      if (unknown.contains(key)) {
        if (seq < highest.getOrDefault(RecordKey.writer(key), -1L)) {
          verdict.count("late ones of unknown outcome", 1);
        }
        continue;
      }
      Long before = highest.merge(RecordKey.writer(key), seq, Math::max);
      verdict.count("records", 1);
      if (before > seq) {
        verdict.count("out of order", 1);
        verdict.red(
            "%s of %s at offset %d is stored after seq %d"
                .formatted(
                    RecordKey.text(key), history.info().partitionName(part), offset, before));
      }
    }
  }
}
