package dev.funes.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitProgressTest {
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  private final CommitProgress progress = new CommitProgress();

  @Test
  void anIdleLeaderIsNotStalledByItsNextEntry() {
    check(0, 1, 10, 10);
    assertThat(check(60_000, 1, 10, 10).stalledMillis()).isZero();
    assertThat(check(60_250, 1, 11, 10).stalledMillis()).isZero();
  }

  @Test
  void aStallLastsUntilACommitOrANewTerm() {
    check(0, 1, 20, 10);
    assertThat(check(4_000, 1, 25, 10).stalledMillis()).isEqualTo(4_000);
    assertThat(check(5_000, 1, 25, 11).stalledMillis()).isZero();
    assertThat(check(6_000, 2, 25, 11).stalledMillis()).isZero();
  }

  @Test
  void aFollowerThatAcknowledgesNothingIsStuckAlthoughTheOthersCommit() {
    check(0, 1, 20, 10);
    assertThat(check(500, 1, 21, 11).stuck()).isEmpty();
    assertThat(check(750, 1, 22, 12).stuck()).containsExactly(THIRD);
  }

  private LedGroup check(long millis, long term, long last, long committed) {
    var followers = List.of(new Follower(SECOND, committed, 0), new Follower(THIRD, 10, 0));
    var status =
        new RaftGroupStatus(
            new RaftGroupId(1), term, last, committed, committed, new NodeId(1), true, followers);
    return progress.check(List.of(status), millis).getFirst();
  }
}
