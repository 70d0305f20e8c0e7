package dev.funes.chaos.check;

import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Ack;
import dev.funes.chaos.history.KeyedOp.Ending;
import dev.funes.chaos.history.KeyedOp.GroupOffset;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Part;
import dev.funes.chaos.history.KeyedOp.PartEnd;
import dev.funes.chaos.history.KeyedOp.Phase;
import dev.funes.chaos.history.KeyedOp.Plan;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.chaos.history.KeyedOp.Send;
import dev.funes.chaos.history.KeyedOp.Step;
import dev.funes.chaos.history.KeyedOp.Stored;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.RunInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A small correct history of the keyed workloads, which a mutator edits before it is built. Times
 * are in seconds. A record's id is its offset plus 10 in the compacted partition, and plus 20 in
 * the input partition.
 */
final class KeyedHistory {
  static final int COMPACTED = 0;
  static final int INPUT = 1;
  static final int COPY = 2;
  static final String WRITER = "writer";
  static final String READER = "reader";
  static final String GROUP = "copy";
  static final long END_OFFSET = 30;

  /** The final log of each partition. */
  final List<List<Seen>> logs = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

  final List<Op> ops = new ArrayList<>();
  final List<String> unfinished = new ArrayList<>();
  long stableOffset = END_OFFSET;
  GroupOffset groupOffset = new GroupOffset(GROUP, INPUT, 9, false);
  UnaryOperator<Op> change = UnaryOperator.identity();

  private final Map<Long, Seen> records = new HashMap<>();

  KeyedHistory() {
    List<Part> parts =
        List.of(
            new Part("compacted", 0, Kind.COMPACTED),
            new Part("input", 0, Kind.INPUT),
            new Part(GROUP, 0, Kind.COPY));
    ops.add(new Plan(0, parts, 5_000, List.of(WRITER), List.of(READER)));

    // Key 1 is overwritten, key 2 is deleted, and key 3 is overwritten only by an aborted record.
    write(1, KeyedOp.NO_TRANSACTION, 10, 1, false);
    write(1, KeyedOp.NO_TRANSACTION, 11, 2, false);
    write(1, KeyedOp.NO_TRANSACTION, 12, 3, false);
    write(3, KeyedOp.NO_TRANSACTION, 13, 1, false);
    write(3, KeyedOp.NO_TRANSACTION, 14, 2, true);

    write(4, 1, 20, 0, false);
    write(4, 1, 21, 0, false);
    write(4, 1, 15, 4, false);
    steps(6, 1, Phase.COMMITTING, Phase.COMMITTED);
    write(7, 2, 22, 0, false);
    write(7, 2, 16, 3, false);
    steps(8, 2, Phase.ABORTED);
    write(9, 3, 23, 0, false);
    steps(10, 3, Phase.FENCED, Phase.COMMITTING);
    write(11, 4, 24, 0, false);
    steps(12, 4, Phase.ABANDONED);
    // Two commits with an unknown outcome. The first did not happen, and the second did.
    write(13, 5, 25, 0, false);
    steps(14, 5, Phase.COMMITTING);
    write(15, 6, 26, 0, false);
    write(15, 6, 27, 0, false);
    steps(16, 6, Phase.COMMITTING);
    // A write with an unknown outcome that did not happen.
    ops.add(new Send("writer", seconds(17), 99, KeyedOp.NO_TRANSACTION, COMPACTED, 1, false));

    read(4, COMPACTED, 0, 5, 12, 13, 14);
    read(20, INPUT, 1, 7, 21, 26);
    LongStream.of(12, 13, 15).forEach(id -> logs.get(COMPACTED).add(record(id)));
    LongStream.of(20, 21, 26, 27).forEach(id -> logs.get(INPUT).add(record(id)));
    LongStream.of(20, 21, 26, 27).forEach(this::copy);
  }

  static long seconds(long seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  private void write(int second, long transaction, long id, int key, boolean tombstone) {
    ops.add(
        new Send(
            "writer",
            seconds(second),
            id,
            transaction,
            id < 20 ? COMPACTED : INPUT,
            key,
            tombstone));
    ops.add(new Ack(seconds(second), id, id % 10));
    records.put(id, new Seen(id % 10, id, key, tombstone, true));
  }

  void steps(int second, long transaction, Phase... phases) {
    for (Phase phase : phases) {
      ops.add(new Step(seconds(second), WRITER, transaction, phase));
    }
  }

  Seen record(long id) {
    return records.get(id);
  }

  /** Adds a live read. */
  void read(int second, int part, long from, long next, long... ids) {
    List<Seen> seen = LongStream.of(ids).mapToObj(this::record).toList();
    ops.add(new Read(seconds(second), READER, Scope.LIVE, 0, part, from, next, seen));
  }

  void copy(long id) {
    logs.get(COPY).add(new Seen(2L * logs.get(COPY).size(), id, 0, false, true));
  }

  /** Removes a record from every final log. */
  void lose(long id) {
    logs.forEach(log -> log.removeIf(seen -> seen.id() == id));
  }

  History build() {
    List<Op> all = new ArrayList<>(ops);
    List<PartEnd> ends = new ArrayList<>();
    for (int part = 0; part < logs.size(); part++) {
      ends.add(new PartEnd(part, stableOffset, END_OFFSET));
      for (int node = 1; node <= 3; node++) {
        all.add(
            new Read(seconds(61), READER, Scope.FINAL, node, part, 0, END_OFFSET, logs.get(part)));
        all.add(new Stored(seconds(62), node, part, END_OFFSET, "digest " + part));
      }
    }
    all.add(new Ending(seconds(60), unfinished, ends, List.of(groupOffset)));
    RunInfo info = new RunInfo(1, 1, "keyed", 0, List.of(), List.of(), CheckLimits.DEFAULTS, "");
    return new History(info, all.stream().map(change).filter(Objects::nonNull).toList());
  }
}
