package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.QueueOp.AckConfirmed;
import dev.funes.chaos.history.QueueOp.Action;
import dev.funes.chaos.history.QueueOp.Confirmed;
import dev.funes.chaos.history.QueueOp.Delivered;
import dev.funes.chaos.history.QueueOp.Ending;
import dev.funes.chaos.history.QueueOp.Left;
import dev.funes.chaos.history.QueueOp.Plan;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Send;
import dev.funes.chaos.history.QueueOp.Settling;
import dev.funes.chaos.history.TransferOp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of the queue workload, on a correct history and on faulty variants of it. */
final class QueueChecksTest {
  private static final Checks QUEUES =
      new Checks(
          List.of(new QueueRecordsKept(), new AcksKept(), new OneHolder(), new TransferredOnce()));
  private static final long SECOND = 1_000_000_000L;
  private static final long NONE = QueueOp.UNKNOWN;

  /** Record 1 is abandoned once, records 2 and 3 share a key, and record 4 is requeued once. */
  private static final List<QueueOp> GOOD =
      List.of(
          new Plan(0, 5_000),
          new Send(1, Queue.WORK, 1, 0),
          new Send(1, Queue.ORDERED, 2, 7),
          new Send(1, Queue.ORDERED, 3, 7),
          new Send(1, Queue.AMQP, 4, 0),
          new Send(1, Queue.AMQP10, 5, 0),
          new QueueOp.Delayed(1, 1, 200),
          new Confirmed(2, 1),
          new Confirmed(2, 2),
          new Confirmed(2, 3),
          new Confirmed(2, 4),
          new Confirmed(2, 5),
          new Delivered(10, "a", 1, 0, 10, true, true),
          new Delivered(11, "a", 2, 0, 10, true, true),
          new Settling(20, 2, 10, Action.ACK),
          new Delivered(21, "b", 3, 1, 11, true, true),
          new AckConfirmed(22, 2),
          new Settling(23, 3, 11, Action.ACK),
          new Delivered(30, "c", 4, NONE, NONE, true, true),
          new Settling(31, 4, NONE, Action.NACK),
          new Delivered(32, "c", 4, NONE, NONE, false, true),
          new Settling(33, 4, NONE, Action.ACK),
          new Delivered(34, "d", 5, NONE, NONE, true, true),
          new Settling(35, 5, NONE, Action.ACK),
          new Delivered(6 * SECOND, "b", 1, 0, 20, false, true),
          new Settling(7 * SECOND, 1, 20, Action.ACK),
          new AckConfirmed(8 * SECOND, 1),
          new Ending(20 * SECOND, Queue.WORK, 0, 0),
          new Ending(20 * SECOND, Queue.ORDERED, 0, 0),
          new Ending(20 * SECOND, Queue.AMQP, 0, 0),
          new Ending(20 * SECOND, Queue.AMQP10, 0, 0));

  record Fault(String check, String finding, List<Op> added) {
    Fault(String check, String finding, Op... added) {
      this(check, finding, List.of(added));
    }
  }

  static List<Fault> faults() {
    return List.of(
        new Fault("C21", "after 0 deliveries", new Send(1, Queue.AMQP, 9, 0), new Confirmed(2, 9)),
        new Fault(
            "C21",
            "after 1 deliveries",
            new Send(1, Queue.WORK, 9, 0),
            new Confirmed(2, 9),
            new Delivered(3, "a", 9, 1, 10, true, true),
            new Settling(4, 9, 10, Action.NACK)),
        new Fault("C21", "never sent", new Delivered(3, "a", 9, 1, 10, true, true)),
        new Fault("C21", "never sent", new Delivered(40, "c", 4, NONE, NONE, false, false)),
        new Fault("C28", "has 0 copies", new TransferOp.Offered(1, 7), new TransferOp.Stored(2, 7)),
        new Fault("C21", "had a delay of 2000 ms", new QueueOp.Delayed(1, 4, 2_000)),
        new Fault("C21", "1 unsettled", new Ending(21 * SECOND, Queue.WORK, 1, 0)),
        new Fault(
            "C22",
            "got lease 30",
            new Delivered(9 * SECOND, "a", 1, 0, 30, false, true),
            new Settling(10 * SECOND, 1, 30, Action.ACK)),
        new Fault("C22", "arrived twice", new Delivered(40, "c", 4, NONE, NONE, true, true)),
        new Fault("C22", "arrived twice", new Delivered(40, "d", 5, NONE, NONE, true, true)),
        new Fault("C23", "while a held it", new Delivered(SECOND, "b", 1, 0, 15, false, true)),
        new Fault("C23", "while b held it", new Delivered(9 * SECOND, "c", 1, 0, 20, false, true)),
        new Fault(
            "C23",
            "had its key",
            new Send(1, Queue.ORDERED, 9, 7),
            new Delivered(22, "c", 9, 2, 12, true, true)));
  }

  @Test
  void aCorrectHistoryPassesAfterItWasWrittenAndRead(@TempDir Path dir) throws IOException {
    History.begin(dir, history(List.of()).info());
    try (EventLog<QueueOp> log = EventLog.open(dir, QueueOp.class)) {
      GOOD.forEach(log::add);
    }

    History loaded = History.load(dir);
    CheckReport report = QUEUES.run(loaded);

    assertThat(loaded.ops()).isEqualTo(GOOD);
    assertThat(report.verdicts()).hasSize(3);
    assertThat(report.red()).as(report.text()).isEmpty();
  }

  /** Each character is a delivery, at the offset that it names. */
  @ParameterizedTest
  @CsvSource({
    "true, 0, 00, true",
    "false, '', '', true",
    "true, '', '', false",
    "true, 01, 01, false",
    "true, 0, 01, false",
    "false, 0, '', false"
  })
  void aTransferredMessageHasOneCopyInBothQueues(
      boolean confirmed, String copies, String results, boolean passes) {
    List<Op> ops =
        new ArrayList<>(
            List.of(new TransferOp.Offered(1, 7), new TransferOp.Stored(2, confirmed ? 7 : 8)));
    copies
        .chars()
        .forEach(offset -> ops.add(new TransferOp.Arrived(3, TransferOp.COPIES, 7, 0, offset)));
    results
        .chars()
        .forEach(offset -> ops.add(new TransferOp.Arrived(3, TransferOp.RESULTS, 7, 0, offset)));
    TransferOp.QUEUES.forEach(queue -> ops.add(new TransferOp.Emptied(4, queue)));

    assertThat(new TransferredOnce().run(history(List.of()).with(ops)).findingCount() == 0)
        .isEqualTo(passes);
  }

  @Test
  void aLeaseEndsEarlyWhenItsHolderLeaves() {
    List<QueueOp> added =
        List.of(
            new Left(50, "a"),
            new Delivered(SECOND, "b", 1, 0, 15, false, true),
            new Settling(2 * SECOND, 1, 15, Action.NACK));

    assertThat(QUEUES.run(history(added)).red()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aFaultTurnsItsCheckRedAndNoOther(Fault fault) {
    CheckReport report = QUEUES.run(history(fault.added()));

    assertThat(report.red()).as(report.text()).containsExactly(fault.check());
    assertThat(report.text()).contains(fault.finding());
  }

  private static History history(List<? extends Op> added) {
    return new KeyedHistory()
        .build()
        .with(Stream.<Op>concat(GOOD.stream(), added.stream()).toList());
  }
}
