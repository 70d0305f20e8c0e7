package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingBarriersTest {
  private static final NodeId LEADER = new NodeId(2);
  private static final NodeId OTHER = new NodeId(3);

  private long nanos;
  private final PendingBarriers barriers = new PendingBarriers(() -> nanos);

  @Test
  void failsOnlyTheLateBarriersOfALeaderWithABrokenPath() {
    CompletableFuture<Void> late = barriers.watch(LEADER, new CompletableFuture<>());
    CompletableFuture<Void> other = barriers.watch(OTHER, new CompletableFuture<>());
    nanos += 500_000_000;
    CompletableFuture<Void> recent = barriers.watch(LEADER, new CompletableFuture<>());
    assertThat(barriers.lateLeaders()).containsExactlyInAnyOrder(LEADER, OTHER);

    barriers.failLate(LEADER::equals);

    assertThat(late.exceptionNow()).hasMessage("node 2 is unreachable");
    assertThat(other).isNotDone();
    assertThat(recent).isNotDone();
    assertThat(barriers.lateLeaders()).containsExactly(OTHER);
  }
}
