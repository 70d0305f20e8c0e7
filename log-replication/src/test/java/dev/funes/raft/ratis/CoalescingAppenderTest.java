package dev.funes.raft.ratis;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("slow")
class CoalescingAppenderTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);

  /** Ratis' injection point for a follower that receives entries. */
  private static final String BEGUN = "RaftServerImpl.appendEntries";

  @TempDir private Path directory;

  @Test
  void theSpareFollowerGetsSmallEntriesInBatches() throws Exception {
    Map<NodeId, AtomicInteger> together = new ConcurrentHashMap<>();
    CodeInjectionForTesting.put(
        GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
        (_, _, arguments) -> {
          if (arguments[0] instanceof AppendEntriesRequestProto append
              && append.getEntriesCount() >= 3) {
            NodeId to = RatisIds.node(append.getServerRequest().getReplyId().toStringUtf8());
            together.computeIfAbsent(to, _ -> new AtomicInteger()).incrementAndGet();
          }
          return true;
        });
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId second = after(after(leader));

      // Commands are committed one by one, so a request has three only if they were delayed.
      AtomicInteger batches = together.computeIfAbsent(second, _ -> new AtomicInteger());
      int slowCommits = 0;
      for (int i = 0; i < 3_000 && slowCommits < 300 && batches.get() < 10; i++) {
        long begun = System.nanoTime();
        cluster.commit(GROUP, leader, "value");
        slowCommits += System.nanoTime() - begun >= EntryCoalescer.COMMIT_WAIT_NANOS_MAX ? 1 : 0;
      }

      assumeTrue(
          batches.get() >= 10 || slowCommits < 30,
          "commits on this machine are so slow that the leader must not delay entries");
      assertThat(batches.get()).isGreaterThanOrEqualTo(10);
      awaitApplied(cluster, GROUP, leader);
    } finally {
      CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }
  }

  @Test
  void theSpareFollowerTakesOverWhenTheOtherIsDown() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "before");

      cluster.stopNode(after(leader));

      for (int i = 0; i < 100; i++) {
        cluster.commit(GROUP, leader, "value-" + i);
      }
      assertThat(cluster.state(leader, GROUP).applied()).hasSize(101);
    }
  }

  /**
   * Small entries normally reach the second follower after {@link EntryCoalescer#NANOS_MAX}. It
   * must get this one sooner, even though the earlier pending entries are committed.
   */
  @Test
  void theSpareFollowerTakesOverWhenTheOtherPauses() throws Exception {
    AtomicReference<CountDownLatch> pause = new AtomicReference<>(new CountDownLatch(0));
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      RaftPeerId first = RatisIds.peerId(after(leader));
      CodeInjectionForTesting.put(
          BEGUN,
          (self, _, _) -> {
            try {
              return !first.equals(self) || pause.get().await(30, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          });

      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(200)) // By then the second one has everything.
          .until(
              () -> {
                long begun = System.nanoTime();
                cluster.commit(GROUP, leader, "before");
                pause.set(new CountDownLatch(1));
                cluster.commit(GROUP, leader, "meanwhile");
                long nanos = System.nanoTime() - begun;
                pause.get().countDown();
                return nanos < EntryCoalescer.NANOS_MAX / 2;
              });
    } finally {
      pause.get().countDown();
      CodeInjectionForTesting.remove(BEGUN);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void followersHearOfACommitLongBeforeTheNextHeartbeat(int group) throws Exception {
    RaftGroupId id = new RaftGroupId(group);
    int heartbeatMillis = 10_000;
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            3,
            1,
            settings -> settings.withElectionMillis(2 * heartbeatMillis, 3 * heartbeatMillis))) {
      NodeId leader = cluster.awaitLeader(id);

      // The test waits after each entry, so no later entry can carry its commit index.
      await()
          .atMost(Duration.ofMillis(3L * heartbeatMillis))
          .until(
              () -> {
                for (int i = 0; i < 10; i++) {
                  cluster.commit(id, leader, "value-" + i);
                  awaitApplied(cluster, id, leader);
                }
                return true;
              });
    }
  }

  private static void awaitApplied(TestCluster cluster, RaftGroupId group, NodeId leader) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(
            () -> {
              for (NodeId node : cluster.up()) {
                assertThat(cluster.state(node, group).applied())
                    .isEqualTo(cluster.state(leader, group).applied());
              }
            });
  }

  private static NodeId after(NodeId node) {
    return new NodeId(node.value() % 3 + 1);
  }
}
