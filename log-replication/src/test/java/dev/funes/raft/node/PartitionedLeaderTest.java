package dev.funes.raft.node;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.RemoteLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PartitionedLeaderTest implements LeaderBalancer.Movable {
  private static final NodeId LOST = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final NodeId FOURTH = new NodeId(4);

  private final UnreachableNodes unreachable = new UnreachableNodes();
  private final List<NodeId> transfers = new ArrayList<>();
  private long nanos;

  @Test
  void transfersToTheFollowerThatReachesAllOtherVoters() {
    unreachable.add(LOST);
    run(1, (from, to) -> completedFuture(from.equals(FOURTH) && to.equals(Set.of(LOST, THIRD))));
    assertThat(transfers).containsExactly(FOURTH);
  }

  @Test
  void keepsLeadershipWhileAllVotersAreReachable() {
    run(10, (_, _) -> completedFuture(true));
    assertThat(transfers).isEmpty();
  }

  @Test
  void keepsLeadershipAndBacksOffIfNoFollowerReachesTheNode() {
    unreachable.add(LOST);
    List<NodeId> asked = new ArrayList<>();
    run(
        60,
        (from, _) -> {
          asked.add(from);
          return completedFuture(false);
        });
    assertThat(transfers).isEmpty();
    assertThat(asked).hasSize(15);
  }

  @Test
  void keepsLeadershipIfTheFollowersCannotBeAsked() {
    unreachable.add(LOST);
    run(10, (_, _) -> CompletableFuture.failedFuture(new UnsupportedOperationException()));
    assertThat(transfers).isEmpty();
  }

  private void run(int seconds, RemoteLinks remote) {
    PartitionedLeader leader = new PartitionedLeader(unreachable, remote, () -> nanos);
    for (int i = 0; i < 4 * seconds; i++) {
      nanos += 250_000_000;
      leader.check(List.of(this));
    }
  }

  @Override
  public RaftGroupStatus status() {
    var followers =
        List.of(
            new Follower(LOST, 9, 2_500), new Follower(THIRD, 10, 0), new Follower(FOURTH, 10, 0));
    return new RaftGroupStatus(new RaftGroupId(1), 1, 10, 10, 10, new NodeId(1), true, followers);
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId to, int millisMax) {
    transfers.add(to);
    return completedFuture(null);
  }
}
