package dev.funes.broker.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import org.junit.jupiter.api.Test;

class MoveProgressTest {
  private final MoveProgress progress = new MoveProgress(new PartitionId(1, 0), _ -> {});

  @Test
  void copyingABacklogClearsTheProblem() {
    assertThat(progress.failed("no disk space")).isTrue();

    progress.copied(100, 900, 1_000);

    assertThat(progress.report().getProblem()).isEmpty();
    assertThat(progress.failed("no disk space")).isTrue();
  }

  @Test
  void aFailureAfterTheCopyStaysWhileLaterAttemptsCopyOnlyNewWrites() {
    progress.copied(1_000, 0, 1_000);
    assertThat(progress.failed("the leader did not respond in time")).isTrue();

    progress.copied(10, 0, 1_010);

    assertThat(progress.report().getProblem()).isEqualTo("the leader did not respond in time");
    assertThat(progress.failed("the leader did not respond in time")).isFalse();
  }
}
