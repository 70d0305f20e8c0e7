package dev.funes.broker.queue.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class StepWriterTest {
  private static final Outcome UNKNOWN = new Outcome.UnknownOutcome("timed out");
  private static final Outcome CONFLICT = new Outcome.VersionConflict(9);

  @Test
  void aConflictAfterAnUnknownOutcomeStaysUnknown() {
    assertThat(write(true, UNKNOWN, new Outcome.Busy(1), CONFLICT))
        .isEqualTo(new StepWriter.Failed(true));
  }

  @Test
  void aConflictWithoutAnUnknownOutcomeMeansNotApplied() {
    assertThat(write(true, new Outcome.Busy(1), CONFLICT)).isEqualTo(new StepWriter.Failed(false));
  }

  @Test
  void anUnknownOutcomeStaysUnknownWhenLeadershipEnds() {
    assertThat(write(false, UNKNOWN, CONFLICT)).isEqualTo(new StepWriter.Failed(true));
    assertThat(write(false, UNKNOWN, new Outcome.NotLeader(null, false)))
        .isEqualTo(new StepWriter.Failed(true));
    assertThat(write(false, new Outcome.NotLeader(null, true)))
        .isEqualTo(new StepWriter.Failed(true));
    assertThat(write(false, new Outcome.NotLeader(null, false)))
        .isEqualTo(new StepWriter.Failed(false));
  }

  @Test
  void anAppliedStepCountsEvenIfLeadershipHasEnded() {
    assertThat(write(false, new Outcome.RowsChanged(5))).isEqualTo(new StepWriter.Applied(5));
  }

  /** Leadership ends with the last outcome, unless it lasts. */
  private static StepWriter.Result write(boolean lasts, Outcome... outcomes) {
    ConcurrentLinkedQueue<Outcome> left = new ConcurrentLinkedQueue<>(List.of(outcomes));
    Set<Command> proposed = ConcurrentHashMap.newKeySet();
    StepWriter.Result result =
        StepWriter.write(
                command -> {
                  proposed.add(command);
                  return CompletableFuture.completedFuture(left.remove());
                },
                () -> lasts || !left.isEmpty(),
                1,
                2,
                new RowDraft.Changes(List.of(), List.of(new byte[1])))
            .orTimeout(1, TimeUnit.MINUTES)
            .join();
    assertThat(left).isEmpty();
    assertThat(proposed).hasSize(1);
    return result;
  }
}
