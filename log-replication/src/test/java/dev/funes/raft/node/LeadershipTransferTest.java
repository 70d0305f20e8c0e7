package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeStoppingException;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.RaftUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 2 leads the metadata. Nodes 1 and 3 vote, and node 4 is a listener. */
@Timeout(60)
class LeadershipTransferTest implements LeaderBalancer.Movable {

  private static final NodeId SELF = new NodeId(2);
  private static final Placement PLACEMENT =
      Placement.of(
          "c",
          IntStream.rangeClosed(1, 4)
              .mapToObj(id -> new NodeEndpoint(new NodeId(id), "h" + id, 1, 2))
              .toList());

  private final Queue<IOException> failures = new ArrayDeque<>();
  private final List<Integer> asked = new ArrayList<>();
  private int looksWhileBehind;

  @Test
  void waitsForAVoterToCatchUpAndTriesAnotherAfterAFailure() {
    looksWhileBehind = 1;
    failures.add(new IOException("timed out"));
    assertThat(transfer(Duration.ofHours(1), Set.of())).containsExactlyInAnyOrder(1, 3);
  }

  @Test
  void givesUpWhenTheTimeIsOver() {
    failures.add(new IOException("timed out"));
    assertThat(transfer(Duration.ZERO, Set.of())).containsExactly(3);
  }

  @Test
  void triesOnlyOnceIfTheOthersHaveNoQuorum() {
    failures.add(new IOException("timed out"));
    assertThat(transfer(Duration.ofHours(1), Set.of(3))).containsExactly(1);
  }

  @Test
  void doesNotWaitForNodesThatAreGone() {
    assertThat(transfer(Duration.ofHours(1), Set.of(1, 3))).isEmpty();
  }

  @Test
  void doesNotWaitWhileTheWholeClusterStops() {
    failures.add(new NodeStoppingException("node 3 is shutting down"));
    assertThat(transfer(Duration.ofHours(1), Set.of())).containsExactly(3);
  }

  private List<Integer> transfer(Duration limit, Set<Integer> gone) {
    new LeadershipTransfer(SELF, PLACEMENT, this, node -> gone.contains(node.id().value()))
        .run(System.nanoTime() + limit.toNanos());
    return asked;
  }

  @Override
  public RaftGroupStatus status() {
    long matched = looksWhileBehind-- > 0 ? 0 : 1_000;
    List<Follower> followers =
        List.of(
            new Follower(new NodeId(1), matched, 1_500),
            new Follower(new NodeId(3), matched, 1_500),
            new Follower(new NodeId(4), 1_000, 0, true));
    return new RaftGroupStatus(RaftGroupId.METADATA, 1, 1_000, 1_000, 1_000, SELF, true, followers);
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId to, int millisMax) {
    asked.add(to.value());
    return failures.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(new RaftUnavailableException("failed", failures.remove()));
  }
}
