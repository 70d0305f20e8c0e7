package dev.funes.replication.stall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.raft.ReplicaProgress.Follower;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader counts a follower as stalled. */
class FollowerStallsTest {

  private static final NodeId NODE = new NodeId(2);
  private static final long LAST = 1_000;

  private final FollowerStalls stalls = new FollowerStalls();

  @Test
  void idleAdvancingAndCopyingFollowersAreNotStalled() {
    for (long index = 0; index < 50; index++) {
      stay(9, new Follower(NODE, index, false, false));
      assertThat(stalls.reasons()).isEmpty();
    }
    assertThat(stay(600, new Follower(NODE, 50, false, true))).isEmpty();
    assertThat(stay(600, new Follower(NODE, LAST, false, false))).isEmpty();
    assertThat(stalls.reasons()).isEmpty();
  }

  @Test
  void followerOneEntryBehindStaysStalledWhenSendingRestarts() {
    assertThat(stay(21, new Follower(NODE, LAST - 1, false, false))).containsExactly(NODE);

    stay(1, new Follower(NODE, -1, false, false));
    stay(1, new Follower(NODE, LAST - 1, false, false));
    assertThat(stalls.reasons())
        .containsEntry(NODE, "it has acknowledged none of the leader's new entries for 22 s");

    stay(1, new Follower(NODE, LAST, false, false));
    assertThat(stalls.reasons()).isEmpty();
  }

  @Test
  void silentFollowerIsStalledWithoutAnyLag() {
    stay(11, new Follower(NODE, LAST, true, false));

    assertThat(stalls.reasons()).containsEntry(NODE, "it has not responded to its leader for 10 s");
  }

  @Test
  void formerLeaderReportsNothing() {
    stay(11, new Follower(NODE, 0, true, false));

    stay(1);

    assertThat(stalls.reasons()).isEmpty();
  }

  private List<NodeId> stay(int seconds, Follower... followers) {
    List<NodeId> restarted = new ArrayList<>();
    for (long millis = 0; millis < seconds * 1_000L; millis += StallTimer.CHECK_MILLIS) {
      restarted.addAll(
          stalls.check(
              new ReplicaProgress(LAST, LAST, LAST, LAST, false, null, List.of(followers))));
    }
    return restarted;
  }
}
