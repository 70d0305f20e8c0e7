package dev.funes.replication.stall;

import static dev.funes.replication.stall.ReplicaStall.Remedy.EXIT;
import static dev.funes.replication.stall.ReplicaStall.Remedy.NONE;
import static dev.funes.replication.stall.ReplicaStall.Remedy.REJOIN;
import static dev.funes.replication.stall.ReplicaStall.Remedy.RESTART;
import static dev.funes.replication.stall.ReplicaStall.Remedy.TRANSFER_LEADERSHIP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.raft.ReplicaProgress.Leader;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.stall.ReplicaStall.Remedy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When a replica counts itself as stalled, and which remedy follows. */
class ReplicaStallTest {

  private static final long EXIT_DELAY_MILLIS = 15_000;
  private static final Leader ONE_AHEAD = new Leader(8, 8, 8, null);

  private ReplicaStall stall = new ReplicaStall(true);
  private @Nullable CopyProgress copy;

  @Test
  void idleReplicaIsNotStalled() {
    assertThat(stay(600, at(7, new Leader(7, 7, 7, null)))).isEmpty();
    assertThat(stay(600, at(7, null))).isEmpty();
    assertThat(stall.reason()).isNull();
  }

  @Test
  void replicaThatHasAllThatItWasSentIsNotStalled() {
    assertThat(stay(600, at(7, new Leader(100, 7, 7, null)))).isEmpty();
  }

  @Test
  void slowReplicaThatIsAlwaysBehindIsNotStalled() {
    for (long index = 100; index < 200; index++) {
      Leader leader = new Leader(10 * index, 10 * index, 10 * index, null);
      var progress =
          new ReplicaProgress(index + 9, index, index, index - 9, false, leader, List.of());
      assertThat(stay(9, progress)).isEmpty();
      assertThat(stall.reason()).isNull();
    }
  }

  @Test
  void oneMissingEntryIsAStallUntilItArrives() {
    stay(10, at(7, ONE_AHEAD));
    assertThat(stall.reason())
        .isEqualTo("it has accepted none of the leader's new entries for 10 s");

    stay(1, at(8, ONE_AHEAD));
    assertThat(stall.reason()).isNull();
  }

  @Test
  void entryThatCannotCommitWithoutThisReplicaCounts() {
    assertThat(stay(20, at(7, new Leader(7, 7, 8, null)))).containsExactly(RESTART);
  }

  @Test
  void restartAloneDoesNotEndTheStall() {
    assertThat(stay(20, at(7, ONE_AHEAD))).containsExactly(RESTART);

    assertThat(stay(600, at(7, null))).as("no leader to follow").isEmpty();
    assertThat(stall.reason()).isNotNull();
  }

  @Test
  void replicaWhoseLogKeepsFailingRejoinsOnce() {
    ReplicaProgress failing = at(7, new Leader(8, 8, 8, "expected Raft index 3"));

    assertThat(stay(280, failing)).containsExactly(RESTART, RESTART, REJOIN, RESTART, RESTART);
    assertThat(stall.reason()).endsWith("for 280 s (expected Raft index 3)");
  }

  @Test
  void replicaThatMayOnlyBeCutOffKeepsItsVote() {
    assertThat(stay(3_600, at(7, ONE_AHEAD))).containsOnly(RESTART);
  }

  @Test
  void copyIsStalledOnlyAfterAMinuteWithoutAByte() {
    for (long bytes = 0; bytes < 10; bytes++) {
      copy = new CopyProgress(new NodeId(1), bytes, 10);
      assertThat(stay(59, at(7, ONE_AHEAD))).isEmpty();
      assertThat(stall.reason()).isNull();
    }

    assertThat(stay(2, at(7, ONE_AHEAD))).containsExactly(RESTART);
    assertThat(stall.reason()).startsWith("its copy of a checkpoint has not advanced");
  }

  @Test
  void installOfACheckpointGetsAMinute() {
    stay(59, new ReplicaProgress(-1, 90, 90, 7, true, new Leader(95, 95, 95, null), List.of()));
    assertThat(stall.reason()).isNull();
  }

  @Test
  void stuckApplyThreadGivesUpLeadershipAndThenExits() {
    ReplicaProgress stuck = new ReplicaProgress(8, 8, 8, 7, false, null, List.of());

    assertThat(stay(134, stuck)).containsOnly(TRANSFER_LEADERSHIP);
    assertThat(stall.reason()).startsWith("it has applied none of its committed entries");
    assertThat(stay(6, stuck)).containsExactly(EXIT, EXIT);
  }

  @Test
  void stuckLogWriterIsNotRestartedInTheProcess() {
    ReplicaProgress stuck = new ReplicaProgress(8, 7, 7, 7, false, ONE_AHEAD, List.of());

    assertThat(stay(135, stuck)).doesNotContain(RESTART).endsWith(EXIT);
    assertThat(stall.reason()).startsWith("a write to its Raft log has been pending");
  }

  @Test
  void metadataReplicaRestartsWithTheProcess() {
    stall = new ReplicaStall(false);

    assertThat(stay(135, at(7, ONE_AHEAD))).doesNotContain(RESTART).endsWith(EXIT);
  }

  private static ReplicaProgress at(long index, @Nullable Leader leader) {
    return new ReplicaProgress(index, index, index, index, false, leader, List.of());
  }

  /** The remedies chosen while nothing changes for that long. */
  private List<Remedy> stay(int seconds, ReplicaProgress progress) {
    List<Remedy> remedies = new ArrayList<>();
    for (long millis = 0; millis < seconds * 1_000L; millis += StallTimer.CHECK_MILLIS) {
      remedies.add(stall.check(progress, copy, EXIT_DELAY_MILLIS));
    }
    remedies.removeIf(NONE::equals);
    return remedies;
  }
}
