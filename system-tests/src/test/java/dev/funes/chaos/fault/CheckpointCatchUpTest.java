package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CheckpointCatchUpTest {
  private static final String LOG =
      """
      INFO raft group 2: copying a checkpoint from node 1
      INFO raft group 2: copied the checkpoint of index 615 from node 1
      INFO raft group 2: copied the checkpoint of index 900 from node 1
      INFO raft group 3: copied the checkpoint of index 4000 from node 3
      """;

  @Test
  void aFollowerThatAppliesAnEntryAfterItsLastCheckpointHasRecovered() {
    assertThat(CheckpointCatchUp.of(2, 901, LOG).isRecovered()).isTrue();
  }

  @Test
  void aFollowerThatAdvancesOnlyByCheckpointsIsStuck() {
    CheckpointCatchUp catchUp = CheckpointCatchUp.of(2, 900, LOG);

    assertThat(catchUp.isRecovered()).isFalse();
    assertThat(catchUp.text())
        .isEqualTo("copied 2 checkpoint(s), the last at index 900, and applied index 900");
  }

  @Test
  void aFollowerThatCopiedNoCheckpointProvesNothing() {
    assertThat(CheckpointCatchUp.of(1, 5_000, LOG).isRecovered()).isFalse();
  }

  @Test
  void aFollowerThatDoesNotRespondHasNotRecovered() {
    assertThat(CheckpointCatchUp.of(2, -1, LOG).isRecovered()).isFalse();
  }
}
