package dev.funes.chaos.check;

import static dev.funes.chaos.check.Edit.adding;
import static dev.funes.chaos.check.Edit.replacing;
import static dev.funes.chaos.check.KeyedHistory.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.RecordKey;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Appended;
import dev.funes.chaos.history.StoreOp.BackedUp;
import dev.funes.chaos.history.StoreOp.BackupFailed;
import dev.funes.chaos.history.StoreOp.Contents;
import dev.funes.chaos.history.StoreOp.Found;
import dev.funes.chaos.history.StoreOp.Outage;
import dev.funes.chaos.history.StoreOp.Replayed;
import dev.funes.chaos.history.StoreOp.Restored;
import dev.funes.chaos.history.StoreOp.Setup;
import dev.funes.chaos.history.StoreOp.Unusable;
import dev.funes.chaos.history.StoreOp.Verified;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of tiering and backups. The backup begins at second 10 of a {@link KeyedHistory}. */
final class StoreChecksTest {
  private static final Checks CHECKS = new Checks(List.of(new TierKept(), new BackupsRestore()));
  private static final long END = seconds(70);
  private static final long KEY = RecordKey.of(0, 0, 0);
  private static final History GOOD = good();

  private static History good() {
    List<Op> ops = new ArrayList<>(new KeyedHistory().build().ops());
    ops.addAll(
        List.of(
            new Setup(0, true, true, true),
            new Appended(1, 0, 0, 1),
            new Appended(seconds(11), 0, 1, 2),
            write(1, 0),
            write(seconds(11), 1),
            commit(1),
            new Outage(5, 4, 1, 3),
            new BackupFailed(5, "the store is unavailable"),
            new BackedUp(seconds(18), seconds(10), "b", 20),
            new Replayed(END, true, 0, 0, 2, found(1, 2)),
            new Replayed(END, true, 1, 0, 0, found()),
            new Replayed(END, true, 2, 0, 0, found()),
            restored()));
    return new History(
        new RunInfo(
            1,
            1,
            "store",
            0,
            List.of(RunInfo.TopicPlan.of("a", 1, 0)),
            List.of(),
            CheckLimits.DEFAULTS,
            ""),
        ops);
  }

  static List<Edit> faults() {
    Predicate<Op> finalRead = op -> op instanceof Replayed read && read.partition() == 0;
    return List.of(
        replacing("C26", "lacks record 2", finalRead, new Replayed(END, true, 0, 0, 2, found(1))),
        replacing("C26", "was not read at the end", finalRead),
        replacing("C26", "NOT EVALUATED", finalRead, new Replayed(END, true, 0, 0, 0, found(1, 2))),
        replacing(
            "C26",
            "no outages that a node reported",
            Outage.class::isInstance,
            new Outage(5, 4, 0, 0)),
        adding(
            "C26",
            "got offset 1 instead of 0",
            new Replayed(END, false, 0, 0, 2, List.of(new Found(1, 2)))),
        adding("C26", "corrupt or repeated", new Replayed(END, false, 0, 0, 2, found(1, 2, 2))),
        adding("C26", "lacks record 1", new Replayed(END, false, 0, 0, 2, found(2))),
        replacing(
            "C27",
            "is unusable",
            Restored.class::isInstance,
            new Unusable(END, "b", "a chunk is missing")),
        replacing("C27", "NOT EVALUATED", Restored.class::isInstance, new Verified(END, "b")),
        adding("C27", "neither restored nor verified", new BackedUp(9, 8, "c", 20)),
        adding("C27", "offset 1 of a-0", write(2, 1)),
        adding("C27", "commit of offset 2", commit(2)),
        adding(
            "C27",
            "record 5 of chaos-work",
            new QueueOp.Send(1, QueueOp.Queue.WORK, 5, 0),
            new QueueOp.Confirmed(2, 5)),
        adding(
            "C27",
            "record 5 of exchange.amq.topic",
            new MessageOp.Accepted(2, MessageOp.Destination.MQTT_QOS_1, 5)),
        restoring("offset 0 of chaos-tiered-0", contents(StoreOp.TIERED_TOPIC)),
        restoring("corrupt record", contents(StoreOp.TIERED_TOPIC, 1, -1)),
        restoring("offset 0 of a-0", new Contents("a", 0, 1, 1, found(), Map.of("g", 1L))),
        restoring("beyond the end", new Contents("a", 0, 0, 1, found(KEY), Map.of("g", 2L))),
        restoring("record 21 of input", contents("input", 20)),
        restoring("record 27 of input", contents("input", 20, 21, 26)),
        restoring("aborted transaction 2", contents("input", 20, 21, 22)),
        restoring("record 13 of compacted", contents("compacted", 10, 12, 15)));
  }

  @Test
  void aCorrectHistoryPassesAndCanBeWrittenAndRead(@TempDir Path dir) throws IOException {
    History.begin(dir, GOOD.info());
    try (EventLog<StoreOp> log = EventLog.open(dir, StoreOp.class)) {
      GOOD.all(StoreOp.class).forEach(log::add);
    }

    assertThat(History.load(dir).ops()).isEqualTo(GOOD.all(StoreOp.class));
    assertThat(CHECKS.run(GOOD).verdicts()).hasSize(2).allMatch(Verdict::green);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aFaultFailsItsCheckAndNoOther(Edit fault) {
    fault.assertDetected(CHECKS, GOOD);
  }

  private static Edit restoring(String finding, Contents changed) {
    return replacing("C27", finding, Restored.class::isInstance, restored(changed));
  }

  private static Restored restored(Contents... changed) {
    Map<String, Contents> topics = new TreeMap<>();
    Stream.concat(
            Stream.of(
                new Contents("a", 0, 0, 1, found(KEY), Map.of("g", 1L)),
                contents(StoreOp.TIERED_TOPIC, 1),
                contents("input", 20, 21),
                contents("compacted", 12, 13, 15)),
            Stream.of(changed))
        .forEach(each -> topics.put(each.topic(), each));
    return new Restored(END, "b", List.copyOf(topics.values()));
  }

  private static Contents contents(String topic, long... ids) {
    return new Contents(topic, 0, 0, ids.length, found(ids), Map.of());
  }

  private static List<Found> found(long... ids) {
    return IntStream.range(0, ids.length).mapToObj(i -> new Found(i, ids[i])).toList();
  }

  private static Op write(long nanos, long offset) {
    return new Op.Write("p", 0, nanos, OpOutcome.OK, 0, 0, 0, offset, 1, offset, "");
  }

  private static Op commit(long offset) {
    return new Op.Commit("m", 2, 3, OpOutcome.OK, "g", "m", 1, 0, offset, "");
  }
}
