package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * C5: offsets have no gaps, and readers neither skip nor repeat any. A log starts at 0 unless
 * retention has advanced its start, which must leave at least the topic's retention size. A reader
 * that is behind the log start may skip to it.
 */
final class DenseOffsetsCheck implements Check {
  /** A reader of a partition. */
  private record Position(String process, int part) {}

  @Override
  public String name() {
    return "C5";
  }

  @Override
  public String title() {
    return "offsets have no gaps, and readers skip and repeat none";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    FinalLogs logs = FinalLogs.of(history);
    for (int part : logs.parts()) {
      logs.replicas(part).forEach(log -> checkGaps(log, part, history, verdict));
    }
    history.all(Op.Replica.class).forEach(replica -> checkRetention(replica, history, verdict));
    Map<Position, Long> positions = new HashMap<>();
    for (Op op : ReadQueries.inRecordedOrder(history)) {
      switch (op) {
        case Op.Ownership own when own.change() == Op.Change.GAINED ->
            positions.put(new Position(own.process(), own.part()), own.position());
        case Op.Ownership own -> positions.remove(new Position(own.process(), own.part()));
        case Op.Read read when read.reader() != Op.Reader.FINAL ->
            follow(read, positions, logs, history, verdict);
        default -> {}
      }
    }
    return verdict.require("offsets").done("reads");
  }

  private static void checkGaps(
      FinalLogs.Log log, int part, History history, Verdict.Builder verdict) {
    verdict.count("offsets", log.endOffset - log.startOffset);
    if (log.startOffset > 0) {
      verdict.count("logs that retention has cut", 1);
      if (history.info().topicOf(part).retentionBytes() == 0) {
        verdict.red(
            "%s starts at offset %d on node %d, but its topic has no retention"
                .formatted(history.info().partitionName(part), log.startOffset, log.node));
      }
    }
    for (long offset = log.startOffset; offset < log.endOffset; offset++) {
      if (log.keys.at(offset) == LongColumn.NONE) {
        verdict.red(
            "%s has no record at offset %d on node %d"
                .formatted(history.info().partitionName(part), offset, log.node));
      }
    }
  }

  /** Checks that retention has left at least the topic's retention size. */
  private static void checkRetention(Op.Replica replica, History history, Verdict.Builder verdict) {
    long least = history.info().topicOf(replica.part()).retentionBytes();
    if (replica.startOffset() > 0 && replica.bytes() >= 0 && replica.bytes() < least) {
      verdict.red(
          "%s has only %d bytes from offset %d on node %d (%s), but retention must keep %d"
              .formatted(
                  history.info().partitionName(replica.part()),
                  replica.bytes(),
                  replica.startOffset(),
                  replica.node(),
                  replica.source(),
                  least));
    }
  }

  /** Returns the start offset to assume for a log without a final read, which C0 reports. */
  private static long assumedStart(int part, History history) {
    return history.info().topicOf(part).retentionBytes() > 0 ? Long.MAX_VALUE : 0;
  }

  private static void follow(
      Op.Read read,
      Map<Position, Long> positions,
      FinalLogs logs,
      History history,
      Verdict.Builder verdict) {
    verdict.count("reads", 1);
    Position position = new Position(read.process(), read.part());
    Long expected = positions.put(position, read.nextOffset());
    if (expected != null && expected != read.fromOffset()) {
      verdict.red(
          read.invokedNanos(),
          "%s was at offset %d of %s but continued at %d"
              .formatted(
                  read.process(),
                  expected,
                  history.info().partitionName(read.part()),
                  read.fromOffset()));
    }
    FinalLogs.Log log = logs.longest(read.part());
    boolean overtaken = read.runs().length == 0; // an empty read records the log start
    long start = log == null ? assumedStart(read.part(), history) : log.startOffset;
    long deletedBelow = overtaken ? start : 0; // retention eventually got this far
    Set<Long> bad = new HashSet<>();
    read.bad().forEach(each -> bad.add(each.offset()));
    long[] next = {read.fromOffset()};
    ReadQueries.forEach(
        read,
        (offset, _) -> {
          while (bad.contains(next[0])) {
            next[0]++;
          }
          if (offset > next[0] && offset <= deletedBelow) {
            verdict.count("readers overtaken by retention", 1);
          } else if (offset != next[0]) {
            jumped(read, next[0], offset, history, verdict);
          }
          next[0] = offset + 1;
        });
    while (bad.contains(next[0])) {
      next[0]++;
    }
    if (read.nextOffset() > next[0] && read.nextOffset() <= deletedBelow) {
      verdict.count("readers overtaken by retention", 1);
    } else if (next[0] != read.nextOffset()) {
      jumped(read, next[0], read.nextOffset(), history, verdict);
    }
  }

  private static void jumped(
      Op.Read read, long from, long to, History history, Verdict.Builder verdict) {
    verdict.red(
        read.invokedNanos(),
        "%s received offset %d of %s but expected %d"
            .formatted(read.process(), to, history.info().partitionName(read.part()), from));
  }
}
