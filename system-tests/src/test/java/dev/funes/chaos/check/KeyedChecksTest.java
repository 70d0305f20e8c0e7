package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Send;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of the compaction and transaction workloads. */
final class KeyedChecksTest {
  private static final Checks KEYED =
      new Checks(
          Checks.all().checks().stream()
              .filter(check -> !check.appliesTo(new KeyedHistory().build().with(List.of())))
              .toList());

  @Test
  void aCorrectHistoryPassesAfterItWasWrittenAndRead(@TempDir Path dir) throws IOException {
    History good = new KeyedHistory().build();
    History.begin(dir, good.info());
    try (EventLog<KeyedOp> log = EventLog.open(dir, KeyedOp.class)) {
      good.all(KeyedOp.class).forEach(log::add);
    }

    History loaded = History.load(dir);
    CheckReport report = KEYED.run(loaded);

    assertThat(loaded.ops()).isEqualTo(good.ops());
    assertThat(report.verdicts()).hasSize(7);
    assertThat(report.red()).as(report.text()).isEmpty();
  }

  @Test
  void aTombstoneWithAnUnknownOutcomeMayHaveDeletedAKey() {
    KeyedHistory history = new KeyedHistory();
    history.ops.add(
        new Send(
            "writer",
            KeyedHistory.seconds(18),
            98,
            KeyedOp.NO_TRANSACTION,
            KeyedHistory.COMPACTED,
            1,
            true));
    history.lose(13);

    assertThat(KEYED.run(history.build()).red()).isEmpty();
  }

  static List<KeyedMutator> mutators() {
    return KeyedMutator.all();
  }

  @ParameterizedTest
  @MethodSource("mutators")
  void aMutatorTurnsItsCheckRedAndNoOther(KeyedMutator mutator) {
    KeyedHistory history = new KeyedHistory();
    mutator.change().accept(history);

    CheckReport report = KEYED.run(history.build());

    assertThat(report.red()).as(report.text()).containsExactly(mutator.check());
    assertThat(report.text()).contains(mutator.finding());
  }
}
