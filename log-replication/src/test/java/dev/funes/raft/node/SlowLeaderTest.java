package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.Impairment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowLeaderTest {
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  private final List<NodeId> transfers = new ArrayList<>();
  private Set<NodeId> slow = Set.of(SECOND, THIRD);
  private long committed = 9;
  private long secondSilentMillis;
  private long nanos;
  private int probes;
  private long diskMillis;
  private long cpuMillis;
  private final NodeHealth health = new NodeHealth();
  private final SlowLeader leader =
      new SlowLeader(
          health,
          node -> {
            probes++;
            return CompletableFuture.completedFuture(slow.contains(node));
          },
          () -> nanos);

  @Test
  void transfersToTheFollowerWithTheLongestLogAfterASecondOfSlowRounds() {
    check(6);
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
    check(7);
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
    check(7);
    assertThat(transfers).hasSize(9);
  }

  @ParameterizedTest
  @CsvSource({"100, 0, DISK", "30000, 0, DISK", "0, 40, CPU", "90, 40, CPU"})
  void aSlowResourceMovesLeadershipUntilItHasBeenFastForTenSeconds(
      long disk, long cpu, Impairment.Cause cause) {
    peersReport(new NodeDelays(5, 1, 0), new NodeDelays(10, 2, 0));
    diskMillis = disk;
    cpuMillis = cpu;
    check(9);
    assertThat(transfers).isEmpty();
    check(1);
    assertThat(transfers).containsExactly(THIRD);

    diskMillis = 0;
    cpuMillis = 0;
    check(40);
    assertThat(health.own().cause()).isEqualTo(cause);
    check(1);
    assertThat(health.own()).isNull();
    assertThat(transfers).hasSize(1);
  }

  @Test
  void nothingMovesIfAnotherNodeIsSlowToo() {
    peersReport(new NodeDelays(100, 30, 400), NodeDelays.NONE);
    slow = Set.of(SECOND, THIRD);
    diskMillis = 300;
    cpuMillis = 50;
    check(100);

    assertThat(transfers).isEmpty();
    assertThat(health.own()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"2000, 0", "0, 200"})
  void aVerySlowNodeServesClientsAgainAsSoonAsAPeerFails(long disk, long cpu) {
    peersReport(NodeDelays.NONE, NodeDelays.NONE);
    diskMillis = disk;
    cpuMillis = cpu;
    check(20);
    assertThat(health.cannotServe()).isFalse();
    check(2);
    assertThat(health.cannotServe()).isTrue();

    peersReport(NodeDelays.NONE, null);
    check(2);
    assertThat(health.cannotServe()).isFalse();
  }

  @Test
  void aSlowPeerIsNoSuccessor() {
    health.compare(THIRD, true);
    check(7);

    assertThat(transfers).containsExactly(SECOND);
  }

  /** Also makes the link fast. A peer with null delays is down. */
  private void peersReport(NodeDelays second, NodeDelays third) {
    slow = Set.of();
    health.connect(
        (peer, _) ->
            CompletableFuture.completedFuture(peer.equals(SECOND) ? second : third)
                .thenApply(Objects::requireNonNull));
  }

  private void check(int times) {
    for (int i = 0; i < times; i++) {
      nanos += 250_000_000;
      leader.check(List.of(new Led()), Set.of(SECOND, THIRD), diskMillis, cpuMillis);
    }
  }

  private final class Led implements SlowLeader.Group {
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
