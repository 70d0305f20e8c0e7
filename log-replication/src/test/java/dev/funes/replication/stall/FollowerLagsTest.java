package dev.funes.replication.stall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.raft.ReplicaProgress.Follower;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FollowerLagsTest {
  private static final NodeId NODE = new NodeId(2);

  private final FollowerLags lags = new FollowerLags();

  @Test
  void advancingFollowerLagsOnceItLacksWhatTheLeaderHadFiveSecondsAgo() {
    LongStream.rangeClosed(0, 30).forEach(lags::record);

    assertThat(reason(30, new Follower(NODE, 20, false, false))).isNull();
    assertThat(reason(30, new Follower(NODE, 19, false, false)))
        .isEqualTo("has not caught up with its leader");
  }

  @Test
  void followerWithAllEntriesLagsIfItGetsNoFurtherOnes() {
    lags.record(30);

    assertThat(reason(30, new Follower(NODE, 30, true, false)))
        .isEqualTo("does not respond to its leader");
    assertThat(reason(30, new Follower(NODE, 30, false, true))).isEqualTo("needs a checkpoint");
  }

  @Test
  void truncatedEntriesAreNotExpected() {
    lags.record(30);
    lags.record(10);

    assertThat(reason(12, new Follower(NODE, 10, false, false))).isNull();
  }

  private String reason(long last, Follower follower) {
    return lags.reasons(new ReplicaProgress(last, last, last, last, false, null, List.of(follower)))
        .get(NODE);
  }
}
