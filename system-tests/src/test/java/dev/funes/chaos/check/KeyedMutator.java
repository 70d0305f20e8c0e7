package dev.funes.chaos.check;

import static dev.funes.chaos.check.KeyedHistory.COMPACTED;
import static dev.funes.chaos.check.KeyedHistory.COPY;
import static dev.funes.chaos.check.KeyedHistory.END_OFFSET;
import static dev.funes.chaos.check.KeyedHistory.GROUP;
import static dev.funes.chaos.check.KeyedHistory.INPUT;
import static dev.funes.chaos.check.KeyedHistory.READER;
import static dev.funes.chaos.check.KeyedHistory.seconds;

import dev.funes.chaos.history.KeyedOp.Ack;
import dev.funes.chaos.history.KeyedOp.Ending;
import dev.funes.chaos.history.KeyedOp.GroupOffset;
import dev.funes.chaos.history.KeyedOp.Phase;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.chaos.history.KeyedOp.Send;
import dev.funes.chaos.history.KeyedOp.Step;
import dev.funes.chaos.history.KeyedOp.Stored;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Makes a {@link KeyedHistory} wrong in one way.
 *
 * @param check the one check that must fail
 * @param finding a part of what the check must report
 */
record KeyedMutator(String check, String finding, Consumer<KeyedHistory> change) {
  static List<KeyedMutator> all() {
    return Stream.of(records(), compaction(), replicas(), aborts(), commits(), copies(), hangs())
        .flatMap(List::stream)
        .toList();
  }

  private static List<KeyedMutator> records() {
    return List.of(
        of(
            "C14",
            "moved or duplicated from offset 5",
            h -> h.logs.get(COMPACTED).set(2, new Seen(8, 15, 4, false, true))),
        of(
            "C14",
            "moved or duplicated from offset 7",
            h -> h.logs.get(INPUT).add(new Seen(8, 27, 0, false, true))),
        of(
            "C14",
            "changed key or value",
            h -> h.logs.get(COMPACTED).set(2, new Seen(5, 15, 4, false, false))),
        of("C14", "was not sent", h -> h.logs.get(COMPACTED).add(new Seen(9, 77, 9, false, true))),
        of("C14", "out of order", h -> h.read(30, INPUT, 0, 2, 21, 20)),
        of(
            "C14",
            "both have offset 2",
            h ->
                h.change =
                    op ->
                        op instanceof Ack ack && ack.id() == 24 ? new Ack(ack.nanos(), 24, 2) : op),
        of(
            "C14",
            "made no final read",
            h ->
                h.change =
                    op ->
                        op instanceof Read read && read.scope() == Scope.FINAL
                            ? new Read(
                                read.nanos(),
                                "other",
                                Scope.FINAL,
                                read.node(),
                                read.part(),
                                0,
                                END_OFFSET,
                                read.records())
                            : op));
  }

  private static List<KeyedMutator> compaction() {
    return List.of(
        of("C15", "lacks the latest value of key 1", h -> h.lose(13)),
        of("C15", "lacks the latest value of key 3", h -> h.lose(12)),
        of("C15", "lacks the latest value of key 4", h -> h.lose(15)),
        of(
            "C15",
            "lacks the latest value of key 1, record 10",
            h -> h.read(2, COMPACTED, 0, 3, 11, 12)),
        of(
            "C15",
            "resurrects a value at offset 1",
            h -> h.logs.get(COMPACTED).addFirst(h.record(11))),
        of(
            "C15",
            "still has an obsolete record",
            h -> h.logs.get(COMPACTED).addFirst(h.record(10))),
        of("C15", "lacks the unexpired tombstone", h -> h.read(7, COMPACTED, 0, 5, 12, 13)),
        of("C15", "no tombstone was removed", h -> h.logs.get(COMPACTED).add(2, h.record(14))),
        of(
            "C15",
            "no read during the run found",
            h -> h.ops.removeIf(op -> op instanceof Read read && read.part() == COMPACTED)));
  }

  private static List<KeyedMutator> replicas() {
    return List.of(
        of(
            "C16",
            "the files differ",
            h ->
                h.change =
                    op ->
                        op instanceof Stored it && it.node() == 2
                            ? new Stored(it.nanos(), 2, it.part(), END_OFFSET, "other")
                            : op),
        of(
            "C16",
            "2 were verified on disk",
            h -> h.change = op -> op instanceof Stored it && it.node() == 2 ? null : op),
        of(
            "C16",
            "of node 4 differs",
            h ->
                h.ops.add(
                    new Read(
                        seconds(63),
                        READER,
                        Scope.FINAL,
                        4,
                        COMPACTED,
                        0,
                        END_OFFSET,
                        LongStream.of(12, 13, 14, 15).mapToObj(h::record).toList()))));
  }

  private static List<KeyedMutator> aborts() {
    return List.of(
        of("C17", "of aborted transaction 2", h -> h.read(30, INPUT, 2, 3, 22)),
        of("C17", "of aborted transaction 3", h -> h.read(30, INPUT, 3, 4, 23)),
        of("C17", "of aborted transaction 4", h -> h.read(30, INPUT, 4, 5, 24)),
        of("C17", "of open transaction 1", h -> h.read(5, INPUT, 0, 1, 20)),
        of("C17", "after it was fenced", h -> h.steps(11, 3, Phase.COMMITTED)),
        of(
            "C17",
            "has no abandoned transaction",
            h -> h.ops.removeIf(op -> op instanceof Step step && step.phase() == Phase.ABANDONED)));
  }

  private static List<KeyedMutator> commits() {
    return List.of(
        of("C18", "transaction 1 is torn", h -> h.lose(20)),
        of("C18", "transaction 6 is torn", h -> h.lose(27)),
        of("C18", "a read by reader lacks record 21", h -> h.read(30, INPUT, 0, 7, 20, 26)),
        of("C18", "transaction 5 is lost", h -> h.steps(14, 5, Phase.COMMITTED)),
        of(
            "C18",
            "never acknowledged or read",
            h -> h.ops.add(new Send("writer", seconds(4), 98, 1, INPUT, 0, false))),
        of(
            "C18",
            "has no committed transaction",
            h -> h.ops.removeIf(op -> op instanceof Step step && step.phase() == Phase.COMMITTED)));
  }

  private static List<KeyedMutator> copies() {
    return List.of(
        of("C19", "record 27, at offset 7 of input-0, 2 times", h -> h.copy(27)),
        of("C19", "record 21, at offset 1 of input-0, 0 times", h -> h.logs.get(COPY).remove(1)),
        of("C19", "copied nothing", h -> h.logs.get(COPY).clear()),
        of(
            "C19",
            "has committed offset 7",
            h -> h.groupOffset = new GroupOffset(GROUP, INPUT, 7, false)),
        of("C19", "other records from offset 1 to 2", h -> h.read(30, COPY, 1, 2, 21)));
  }

  private static List<KeyedMutator> hangs() {
    return List.of(
        of("C20", "unfinished: writer-0", h -> h.unfinished.add("writer-0")),
        of("C20", "the stable offset is 9", h -> h.stableOffset = 9),
        of(
            "C20",
            "still has a staged offset",
            h -> h.groupOffset = new GroupOffset(GROUP, INPUT, 9, true)),
        of(
            "C20",
            "stopped at offset 9",
            h ->
                h.ops.add(
                    new Read(seconds(63), READER, Scope.FINAL, 0, INPUT, 0, 9, h.logs.get(INPUT)))),
        of("C20", "could not be read", h -> h.change = op -> op instanceof Ending ? null : op));
  }

  private static KeyedMutator of(String check, String finding, Consumer<KeyedHistory> change) {
    return new KeyedMutator(check, finding, change);
  }

  @Override
  public String toString() {
    return check + ": " + finding;
  }
}
