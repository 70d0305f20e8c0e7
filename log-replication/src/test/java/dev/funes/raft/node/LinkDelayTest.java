package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.health.LedGroup;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LinkDelayTest {
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  private Set<NodeId> slow = Set.of(SECOND, THIRD);
  private int probes;
  private final LinkDelay link =
      new LinkDelay(node -> {
        probes++;
        return CompletableFuture.completedFuture(slow.contains(node));
      });

  @Test
  void theLinkIsSlowAfterASlowCommitWhileAllPathsAre() {
    assertThat(check(3, 9)).isEqualTo(LinkProbe.ROUND_TRIP_MILLIS_MAX);
    assertThat(check(3, 10)).isEqualTo(LinkProbe.ROUND_TRIP_MILLIS_MAX);
    slow = Set.of();
    assertThat(check(2, 10)).isZero();
  }

  @Test
  void sendsNoProbesWhileCommitsAreFast() {
    check(20, 10);
    assertThat(probes).isZero();
  }

  @Test
  void oneFastPathShowsThatTheLinkIsNotTheCause() {
    slow = Set.of(SECOND);
    assertThat(check(20, 9)).isZero();
  }

  private long check(int times, long committed) {
    var status =
        new RaftGroupStatus(
            new RaftGroupId(1), 1, 10, committed, committed, new NodeId(1), true, List.of());
    long millis = 0;
    for (int i = 0; i < times; i++) {
      millis = link.millis(List.of(new LedGroup(status, 0, Set.of())), Set.of(SECOND, THIRD));
    }
    return millis;
  }
}
