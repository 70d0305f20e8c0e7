package dev.funes.chaos.check;

import static dev.funes.chaos.check.Edit.adding;
import static dev.funes.chaos.check.Edit.replacing;
import static dev.funes.chaos.check.KeyedHistory.seconds;
import static dev.funes.chaos.history.MessageOp.Destination.MQTT_QOS_1;
import static dev.funes.chaos.history.MessageOp.Destination.MQTT_QOS_2;
import static dev.funes.chaos.history.MessageOp.Destination.SQS_FIFO;
import static dev.funes.chaos.history.MessageOp.Destination.SQS_STANDARD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.Accepted;
import dev.funes.chaos.history.MessageOp.Deleted;
import dev.funes.chaos.history.MessageOp.Deleting;
import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.Opened;
import dev.funes.chaos.history.MessageOp.Received;
import dev.funes.chaos.history.MessageOp.Resumed;
import dev.funes.chaos.history.MessageOp.Sent;
import dev.funes.chaos.history.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of the MQTT and SQS workloads. */
final class MessageChecksTest {
  private static final Checks CHECKS = new Checks(List.of(new MqttDelivery(), new SqsDelivery()));
  private static final History GOOD = good();

  /**
   * Each destination has two messages, from ids 1 and 2 to ids 7 and 8. Messages 1 and 8 arrive
   * twice.
   */
  private static History good() {
    List<Op> ops = new ArrayList<>();
    long id = 0;
    for (Destination to : Destination.values()) {
      ops.add(new Opened(0, to));
      for (int i = 0; i < 2; i++) {
        id++;
        ops.addAll(
            List.of(
                new Sent(id, to, id, 0),
                new Accepted(id, to, id),
                received(id, to, id, 1),
                new Deleting(seconds(id), id)));
      }
    }
    ops.add(new Sent(9, MQTT_QOS_2, 9, 0));
    ops.add(new MessageOp.Delayed(5, 5, 5_000));
    ops.add(new MessageOp.KeptOffline(1, "sleeper"));
    ops.add(new MessageOp.ReceivedOffline(seconds(20), "sleeper"));
    ops.add(new Resumed(9, "subscriber", true));
    ops.add(received(9, MQTT_QOS_1, 1, 0));
    ops.add(new Deleted(seconds(8), seconds(7), 7));
    ops.add(received(15, SQS_FIFO, 8, 2));
    return new KeyedHistory().build().with(ops);
  }

  private static Received received(long second, Destination from, long id, int count) {
    return new Received(seconds(second), seconds(second), from, id, count);
  }

  private static Predicate<Op> deliveries(long id) {
    return op -> op instanceof Received each && each.id() == id;
  }

  static List<Edit> faults() {
    return List.of(
        replacing("C24", "never delivered", deliveries(2)),
        replacing("C24", "overtaken by message 4", deliveries(3), received(5, MQTT_QOS_2, 3, 0)),
        adding("C24", "arrived 2 times", received(9, MQTT_QOS_2, 3, 0)),
        adding("C24", "never sent", received(9, MQTT_QOS_1, 3, 0)),
        adding("C24", "lost its session", new Resumed(9, "subscriber", false)),
        replacing(
            "C24",
            "NOT EVALUATED",
            op -> op instanceof Accepted each && each.destination() == MQTT_QOS_2),
        replacing("C24", "sleeper did not get", MessageOp.ReceivedOffline.class::isInstance),
        adding("C25", "had a delay of 7000 ms", new MessageOp.Delayed(6, 6, 7_000)),
        replacing("C25", "never delivered", deliveries(5)),
        replacing("C25", "was not deleted", op -> op instanceof Deleting each && each.id() == 6),
        replacing("C25", "overtaken by message 8", deliveries(8), received(6, SQS_FIFO, 8, 1)),
        adding("C25", "is corrupt", received(9, SQS_STANDARD, -1, 1)),
        adding("C25", "twice with the receive count 1", received(30, SQS_FIFO, 8, 1)),
        adding("C25", "within its visibility timeout", received(16, SQS_FIFO, 8, 3)),
        adding("C25", "after its deletion", new Deleted(seconds(14), seconds(8), 8)),
        adding("C25", "after its deletion", received(30, SQS_FIFO, 7, 2)));
  }

  @Test
  void aCorrectHistoryPassesAndCanBeWrittenAndRead(@TempDir Path dir) throws IOException {
    History.begin(dir, GOOD.info());
    try (EventLog<MessageOp> log = EventLog.open(dir, MessageOp.class)) {
      GOOD.all(MessageOp.class).forEach(log::add);
    }

    assertThat(History.load(dir).ops()).isEqualTo(GOOD.all(MessageOp.class));
    assertThat(CHECKS.run(GOOD).verdicts()).hasSize(2).allMatch(Verdict::green);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aFaultFailsItsCheckAndNoOther(Edit fault) {
    fault.assertDetected(CHECKS, GOOD);
  }
}
