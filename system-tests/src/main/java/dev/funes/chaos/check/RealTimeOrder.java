package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.RecordKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * C8: each partition is linearizable. A write that starts after an acknowledgement gets a higher
 * offset. An end offset covers every write acknowledged before the request, covers none sent after
 * the response, and never decreases.
 *
 * <p>Offsets give a total order, so the check is exact and needs no search: it sweeps once over the
 * start and end times of all operations.
 */
final class RealTimeOrder implements Check {
  @Override
  public String name() {
    return "C8";
  }

  @Override
  public String title() {
    return "writes and end offsets respect real-time order";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    FinalLogs logs = FinalLogs.of(history);
    Map<Integer, List<Op>> parts = new HashMap<>();
    for (Op op : history.ops()) {
      int part =
          switch (op) {
            case Op.Write write -> write.part();
            case Op.End end -> end.part();
            case Op.Read read when read.reader() != Op.Reader.FINAL -> read.part();
            default -> -1;
          };
      if (part >= 0) {
        parts.computeIfAbsent(part, _ -> new ArrayList<>()).add(op);
      }
    }
    parts.forEach((part, ops) -> new Sweep(part, ops, logs.longest(part), history, verdict).run());
    return verdict.require("writes").done("ends");
  }

  private record Event(long nanos, boolean begins, Op op) {}

  /** One partition. */
  private static final class Sweep {
    private final String partition;
    private final List<Op> ops;
    private final FinalLogs.@Nullable Log log;
    private final Verdict.Builder verdict;
    private final Map<Long, Long> invoked = new HashMap<>(); // by key: when it was first sent
    private final IdentityHashMap<Op, Long> floors = new IdentityHashMap<>();
    private long written = -1; // the highest offset that is known to be written
    private long end; // the highest end offset reported

    Sweep(
        int part,
        List<Op> ops,
        FinalLogs.@Nullable Log log,
        History history,
        Verdict.Builder verdict) {
      this.partition = history.info().partitionName(part);
      this.ops = ops;
      this.log = log;
      this.verdict = verdict;
    }

    void run() {
      List<Event> events = new ArrayList<>();
      for (Op op : ops) {
        events.add(new Event(op.invokedNanos(), true, op));
        if (op.endedNanos() != Op.NEVER) {
          events.add(new Event(op.endedNanos(), false, op));
        }
        if (op instanceof Op.Write write) {
          long key = RecordKey.of(write.producer(), write.epoch(), write.firstSeq());
          for (int i = 0; i < write.count(); i++) {
            invoked.merge(key + i, write.invokedNanos(), Math::min);
          }
        }
      }
      // Operations with equal end and start times may have overlapped, so starts sort first.
      events.sort((a, b) ->
          a.nanos != b.nanos
              ? Long.compare(a.nanos, b.nanos)
              : Boolean.compare(b.begins, a.begins));
      for (Event event : events) {
        switch (event.op) {
          case Op.Write write -> write(write, event.begins);
          case Op.End request -> end(request, event.begins);
          case Op.Read read -> read(read, event.begins);
          default -> {}
        }
      }
    }

    private void write(Op.Write write, boolean begins) {
      if (write.outcome() != OpOutcome.OK) {
        return;
      }
      if (begins) {
        floors.put(write, written);
        return;
      }
      verdict.count("writes", 1);
      long floor = floors.getOrDefault(write, -1L);
      if (write.firstOffset() <= floor) {
        verdict.red(
            write.invokedNanos(),
            "a write to %s got offset %d, but offset %d was acknowledged before the write started"
                .formatted(partition, write.firstOffset(), floor));
      }
      written = Math.max(written, write.firstOffset() + write.count() - 1);
    }

    private void end(Op.End request, boolean begins) {
      if (begins) {
        floors.put(request, Math.max(written + 1, end));
        return;
      }
      verdict.count("ends", 1);
      long floor = floors.getOrDefault(request, 0L);
      if (request.endOffset() < floor) {
        verdict.red(
            request.invokedNanos(),
            "node %d reported that %s ends at offset %d, but it had already reached %d"
                .formatted(request.node(), partition, request.endOffset(), floor));
      }
      checkAlreadySent(request.node(), request.endOffset(), request.endedNanos());
      end = Math.max(end, request.endOffset());
    }

    private void read(Op.Read read, boolean begins) {
      if (!begins) {
        checkAlreadySent(read.node(), read.endOffset(), read.endedNanos());
        end = Math.max(end, read.nextOffset());
      }
    }

    /** Checks that the last record below an end offset was sent before that offset was reported. */
    private void checkAlreadySent(int node, long endOffset, long reportedNanos) {
      if (endOffset <= 0 || log == null) {
        return;
      }
      long last = log.keys.at(endOffset - 1);
      if (last == LongColumn.NONE && log.isDeleted(endOffset - 1)) {
        return; // deleted before any client read it
      }
      if (last == LongColumn.NONE || invoked.getOrDefault(last, Long.MIN_VALUE) > reportedNanos) {
        verdict.red(
            reportedNanos,
            "node %d reported that %s ends at offset %d before the last of those records was sent"
                .formatted(node, partition, endOffset));
      }
    }
  }
}
