package dev.funes.broker.metrics;

import static dev.funes.broker.metrics.States.GROUP;
import static dev.funes.broker.metrics.States.following;
import static dev.funes.broker.metrics.States.leaderless;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ReplicaProgress.Leader;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.node.ReplicaState;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadinessRulesTest {
  private static final String NO_LEADER = "Raft group 1 has no leader";
  private static final String CATCHING_UP = "Raft group 1 is catching up on this node";

  private final ReplicaSampler sampler = new ReplicaSampler();

  private List<String> reasonsAt(int second, ReplicaState state) {
    sampler.sample(List.of(state), TimeUnit.SECONDS.toNanos(second), 0);
    return ReadinessRules.check(false, List.of(GROUP), sampler.latest(), false).reasons();
  }

  @Test
  void aStartingReplicaNeedsALeaderAndTheEntriesThatItMissed() {
    assertThat(reasonsAt(0, leaderless(1))).containsExactly(NO_LEADER);
    assertThat(reasonsAt(1, following(2, 1, 100, 5))).containsExactly(CATCHING_UP);
    assertThat(reasonsAt(20, following(2, 1, 200, 99))).containsExactly(CATCHING_UP);
    assertThat(reasonsAt(25, following(2, 1, 300, 150))).containsExactly(CATCHING_UP);
    assertThat(reasonsAt(26, following(2, 1, 310, 305))).isEmpty();
  }

  @Test
  void aLeadershipTransferDoesNotAffectReadiness() {
    assertThat(reasonsAt(0, following(2, 1, 5, 5))).isEmpty();
    assertThat(reasonsAt(1, leaderless(2))).isEmpty();
    assertThat(reasonsAt(2, following(3, 2, 6, 5))).isEmpty();
  }

  @Test
  void aLongTimeWithoutALeaderIsAReason() {
    reasonsAt(0, following(2, 1, 5, 5));

    assertThat(reasonsAt(5, leaderless(1))).isEmpty();
    assertThat(reasonsAt(6, leaderless(1))).containsExactly(NO_LEADER);
    assertThat(reasonsAt(7, following(3, 2, 6, 6))).isEmpty();
  }

  @Test
  void aBusyReplicaThatIsAlwaysSlightlyBehindStaysReady() {
    reasonsAt(0, following(2, 1, 0, 0));

    for (int second = 1; second < 60; second++) {
      long committed = second * 10_000L;
      assertThat(reasonsAt(second, following(2, 1, committed, Math.max(0, committed - 30_000))))
          .isEmpty();
    }
  }

  @Test
  void aReplicaThatFellBehindIsNotReadyUntilItHasCaughtUp() {
    reasonsAt(0, following(2, 1, 5, 5));

    assertThat(reasonsAt(1, following(2, 1, 100, 5))).isEmpty();
    assertThat(reasonsAt(12, following(2, 1, 200, 6))).containsExactly(CATCHING_UP);
    assertThat(reasonsAt(15, following(2, 1, 200, 150))).containsExactly(CATCHING_UP);
    assertThat(reasonsAt(16, following(2, 1, 200, 200))).isEmpty();
  }

  @Test
  void aRestartedReplicaIsNotReadyBeforeItAppliesAnEntryOfItsLeader() {
    assertThat(reasonsAt(0, States.atFirstEntry(3, new Leader(0, 0, -1, null))))
        .containsExactly(CATCHING_UP);
    assertThat(reasonsAt(1, States.atFirstEntry(3, new Leader(9, 9, 9, null))))
        .containsExactly(CATCHING_UP);
    assertThat(reasonsAt(2, following(2, 3, 9, 9))).isEmpty();
  }

  @Test
  void aReplicaThatRejectsEntriesIsNotReadyEvenBeforeItCountsAsStalled() {
    assertThat(reasonsAt(0, States.atFirstEntry(1, new Leader(0, 0, 0, null)))).isEmpty();
    assertThat(reasonsAt(1, States.atFirstEntry(1, new Leader(1, 1, 1, "gap between entries"))))
        .containsExactly("Raft group 1 rejects its leader's entries on this node");
  }

  @Test
  void aCopyAndAStallAreReasons() {
    assertThat(reasonsAt(0, States.troubled(null, new CopyProgress(new NodeId(2), 1, 2))))
        .containsExactly("Raft group 1 is copying a checkpoint to this node");
    assertThat(reasonsAt(1, States.troubled("it applies nothing", null)))
        .containsExactly("Raft group 1 is stalled on this node");
  }

  @Test
  void onlyTheReplicasThatBelongOnTheNodeCount() {
    reasonsAt(0, leaderless(1));

    assertThat(
            ReadinessRules.check(false, List.of(RaftGroupId.METADATA), sampler.latest(), false)
                .reasons())
        .containsExactly("the metadata Raft group has not started on this node");
    assertThat(ReadinessRules.check(false, List.of(), sampler.latest(), false).reasons())
        .containsExactly("the node is not a member of the cluster");
  }
}
