package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.UnreachableNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LinkMonitorTest {
  private static final NodeId PEER = new NodeId(2);
  private static final Map<NodeId, Long> HEARD = Map.of(PEER, 750L);
  private static final Map<NodeId, Long> SILENT = Map.of(PEER, 1_001L);

  private final NodeLinks links = new NodeLinks(() -> null);
  private final UnreachableNodes unreachable = links.unreachable();
  private final List<CompletableFuture<Boolean>> probes = new ArrayList<>();
  private long nanos;
  private final LinkMonitor monitor =
      new LinkMonitor(
          unreachable,
          _ -> {
            probes.add(new CompletableFuture<>());
            return probes.getLast();
          },
          1_000,
          () -> nanos);

  @Test
  void sendsNoProbesWhileHeartbeatsArrive() {
    check(HEARD);
    assertThat(probes).isEmpty();
  }

  @Test
  void aPausedNodeWhoseHostRespondsIsReachable() {
    check(SILENT);
    probes.getLast().complete(false);
    check(SILENT);
    assertThat(unreachable.snapshot()).isEmpty();
  }

  @Test
  void aRaftMessageOverridesAProbeThatTimedOut() {
    loseThePeer();
    probes.getLast().complete(true);
    check(HEARD);
    assertThat(unreachable.snapshot()).isEmpty();
  }

  @Test
  void probesAFormerLeaderUntilItRespondsAgain() {
    loseThePeer();
    probes.getLast().complete(true);
    check(Map.of());
    assertThat(unreachable.snapshot()).containsExactly(PEER);

    probes.getLast().complete(false);
    check(Map.of());
    check(Map.of());
    assertThat(unreachable.snapshot()).isEmpty();
    assertThat(probes).hasSize(3);
  }

  @Test
  void failsOnlyTheCallsThatDependOnTheUnreachableNode() {
    CompletableFuture<Void> dependent = links.whileReachable(PEER, CompletableFuture::new);
    CompletableFuture<Void> other = links.whileReachable(new NodeId(3), CompletableFuture::new);

    loseThePeer();

    assertThat(dependent.exceptionNow()).hasMessage("node 2 is unreachable");
    assertThat(other).isNotDone();
    assertThat(links.<Void>whileReachable(PEER, CompletableFuture::new)).isCompletedExceptionally();
  }

  private void loseThePeer() {
    check(SILENT);
    probes.getLast().complete(true);
    check(SILENT);
    assertThat(unreachable.snapshot()).containsExactly(PEER);
  }

  private void check(Map<NodeId, Long> silentMillis) {
    nanos += 1_000_000_000;
    monitor.check(silentMillis);
  }
}
