package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CongestedLeaderTest {
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  private final List<NodeId> transfers = new ArrayList<>();
  private Set<NodeId> slow = Set.of(SECOND, THIRD);
  private long committed = 9;
  private long secondSilentMillis;
  private long nanos;
  private int probes;
  private final CongestedLeader leader =
      new CongestedLeader(
          node -> {
            probes++;
            return CompletableFuture.completedFuture(slow.contains(node));
          },
          () -> nanos);

  @Test
  void transfersToTheFollowerWithTheLongestLogAfterThreeSlowRounds() {
    check(4);
    assertThat(transfers).isEmpty();
    check(1);
    assertThat(transfers).containsExactly(THIRD);
  }

  @Test
  void sendsNoProbesWhileCommitsAreFast() {
    committed = 10;
    check(20);
    assertThat(probes).isZero();
  }

  @Test
  void oneFastPathShowsThatTheLinkIsNotTheCause() {
    slow = Set.of(SECOND);
    check(20);
    assertThat(transfers).isEmpty();
  }

  @Test
  void doesNotWaitUntilEveryFollowerHasResponded() {
    secondSilentMillis = 10_000;
    check(5);
    assertThat(transfers).containsExactly(THIRD);
  }

  @Test
  void keepsLeadershipIfAStoppedFollowerRejectsTheProbeAtOnce() {
    slow = Set.of(THIRD);
    secondSilentMillis = 10_000;
    check(20);
    assertThat(transfers).isEmpty();
  }

  @Test
  void backsOffUntilTheNetworkHasRecovered() {
    check(4 * 300);
    assertThat(transfers).hasSize(8);

    slow = Set.of();
    committed = 10;
    check(4 * 20);
    slow = Set.of(SECOND, THIRD);
    committed = 9;
    check(5);
    assertThat(transfers).hasSize(9);
  }

  private void check(int times) {
    for (int i = 0; i < times; i++) {
      nanos += 250_000_000;
      leader.check(List.of(new Led()));
    }
  }

  private final class Led implements CongestedLeader.Group {
    @Override
    public RaftGroupStatus status() {
      var followers =
          List.of(new Follower(SECOND, 8, secondSilentMillis), new Follower(THIRD, 9, 0));
      return new RaftGroupStatus(
          new RaftGroupId(1), 1, 10, committed, committed, new NodeId(1), true, followers);
    }

    @Override
    public CompletableFuture<Void> resign(NodeId to) {
      transfers.add(to);
      return CompletableFuture.completedFuture(null);
    }
  }
}
