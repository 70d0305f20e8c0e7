package dev.funes.chaos.check;

import static dev.funes.chaos.check.Edit.adding;
import static dev.funes.chaos.check.Edit.replacing;
import static dev.funes.chaos.check.KeyedHistory.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.ConnectionOp;
import dev.funes.chaos.history.ConnectionOp.Connected;
import dev.funes.chaos.history.ConnectionOp.Disconnected;
import dev.funes.chaos.history.ConnectionOp.WillReceived;
import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ConnectionsEndInTimeTest {
  private static final Checks CHECKS = new Checks(List.of(new ConnectionsEndInTime()));

  /** Node 1 is cut off from second 10 to 40, and closes its connection. Node 2 keeps its own. */
  private static final History GOOD =
      new KeyedHistory()
          .build()
          .with(
              List.of(
                  new Connected(0, 1, "first", 1),
                  new Connected(0, 2, "second", 2),
                  fault("blocked-all-ports-both", FaultImpact.MINORITY, 10, 40),
                  new WillReceived(seconds(20), 1),
                  new Disconnected(seconds(25), 1),
                  new Disconnected(seconds(100), 2)));

  private static final Op STAYS = new Connected(0, 3, "third", 1);
  private static final Op EARLY_WILL = new WillReceived(seconds(50), 2);

  static List<Edit> faults() {
    return List.of(
        adding("C30", "third was still connected to node 1", STAYS),
        replacing(
            "C30",
            "first was still connected to node 1",
            op -> op instanceof Disconnected each && each.id() == 1,
            new Disconnected(seconds(31), 1)),
        adding("C30", "the will of second was published", EARLY_WILL));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aFaultFailsTheCheck(Edit fault) {
    fault.assertDetected(CHECKS, GOOD);
  }

  @Test
  void aCorrectHistoryPassesAndCanBeWrittenAndRead(@TempDir Path dir) throws IOException {
    History.begin(dir, GOOD.info());
    try (EventLog<ConnectionOp> log = EventLog.open(dir, ConnectionOp.class)) {
      GOOD.all(ConnectionOp.class).forEach(log::add);
    }

    assertThat(History.load(dir).ops()).isEqualTo(GOOD.all(ConnectionOp.class));
    assertThat(CHECKS.run(GOOD).verdicts()).singleElement().matches(Verdict::green);
  }

  @Test
  void aNodeMayKeepItsClientsIfNoMajorityIsLeft() {
    assertThat(redWith(STAYS, fault("overlap", FaultImpact.MAJORITY, 12, 30))).isEmpty();
  }

  private static List<String> redWith(Op... added) {
    return CHECKS.run(Mutations.plus(GOOD, added)).red();
  }

  private static Op fault(String name, FaultImpact impact, int fromSecond, int toSecond) {
    return new Op.Fault(
        1, name, List.of("node 1"), impact, seconds(fromSecond), seconds(toSecond), "done");
  }
}
