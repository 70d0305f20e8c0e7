package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * C11: a group's committed offset never moves backwards unless an operator resets it, and never
 * exceeds the highest commit. Without a committed offset, a member starts at the log start.
 */
final class CommitsKept implements Check {
  private record Place(String group, int part) {}

  private record Event(long nanos, boolean begins, Op op) {}

  @Override
  public String name() {
    return "C11";
  }

  @Override
  public String title() {
    return "committed offsets never move backwards";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    FinalLogs logs = FinalLogs.of(history);
    Map<Place, List<Event>> places = new HashMap<>();
    for (Op op : history.ops()) {
      Place place =
          switch (op) {
            case Op.Commit commit -> new Place(commit.group(), commit.part());
            case Op.Committed committed -> new Place(committed.group(), committed.part());
            case Op.Reset reset -> new Place(reset.group(), reset.part());
            case Op.Ownership own when own.change() == Op.Change.GAINED ->
                new Place(own.group(), own.part());
            default -> null;
          };
      if (place != null) {
        List<Event> events = places.computeIfAbsent(place, _ -> new ArrayList<>());
        events.add(new Event(op.invokedNanos(), true, op));
        if (op.endedNanos() != Op.NEVER) {
          events.add(new Event(op.endedNanos(), false, op));
        }
      }
    }
    places.forEach((place, events) ->
        new Sweep(
                "group %s, %s".formatted(place.group(), history.info().partitionName(place.part())),
                logs.startOffset(place.part()),
                verdict)
            .run(events));
    return verdict.require("commits").done("looks");
  }

  /** One partition of one group. */
  private static final class Sweep {
    private final String where;
    private final long logStart;
    private final Verdict.Builder verdict;
    private final IdentityHashMap<Op, Long> floors = new IdentityHashMap<>();
    private long committed = -1; // lower bound of the committed offset
    private long highest; // upper bound of the committed offset
    private long resetOverNanos = Long.MIN_VALUE; // the reset may undo earlier commits

    Sweep(String where, long logStart, Verdict.Builder verdict) {
      this.where = where;
      this.logStart = logStart;
      this.verdict = verdict;
    }

    void run(List<Event> events) {
      events.sort((a, b) ->
          a.nanos != b.nanos
              ? Long.compare(a.nanos, b.nanos)
              : Boolean.compare(b.begins, a.begins));
      for (Event event : events) {
        if (event.op instanceof Op.Reset reset && event.begins) {
          reset(reset);
        } else if (event.begins) {
          floors.put(event.op, committed);
          if (event.op instanceof Op.Commit commit && commit.outcome() != OpOutcome.FAIL) {
            highest = Math.max(highest, commit.offset());
          }
        }
        if (!event.begins) {
          ended(event.op);
        }
      }
    }

    private void reset(Op.Reset reset) {
      if (reset.outcome() != OpOutcome.FAIL) {
        committed = -1;
        highest = Math.max(highest, reset.offset());
        resetOverNanos = Math.max(resetOverNanos, reset.endedNanos());
      }
    }

    private void ended(Op op) {
      switch (op) {
        case Op.Commit commit when commit.outcome() == OpOutcome.OK -> {
          verdict.count("commits", 1);
          compare(commit, commit.offset(), "a member committed offset");
          if (commit.invokedNanos() > resetOverNanos) {
            committed = Math.max(committed, commit.offset());
          }
        }
        case Op.Committed read -> {
          verdict.count("looks", 1);
          compare(read, read.offset(), "a request returned committed offset");
          bound(read, read.offset(), highest, "a request returned committed offset");
        }
        case Op.Ownership own -> {
          compare(own, own.position(), "a new owner started at offset");
          bound(own, own.position(), Math.max(highest, logStart), "a new owner started at offset");
        }
        default -> {}
      }
    }

    private void bound(Op op, long offset, long most, String what) {
      if (offset > most) {
        verdict.red(
            op.invokedNanos(),
            "%s: %s %d, but no commit was higher than %d".formatted(where, what, offset, highest));
      }
    }

    private void compare(Op op, long offset, String what) {
      long floor = floors.getOrDefault(op, -1L);
      boolean overtaken = op.invokedNanos() <= resetOverNanos;
      if (!overtaken && offset < floor) {
        verdict.red(
            op.invokedNanos(),
            "%s: %s %d, but %d had already been committed".formatted(where, what, offset, floor));
      }
    }
  }
}
