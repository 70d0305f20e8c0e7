package dev.funes.raft.ratis;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.StageTimes;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.node.TestCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId spare = after(after(leader));
      AtomicLong clock = stopClock(cluster, leader, spare);
      AtomicInteger requests = new AtomicInteger();
      CodeInjectionForTesting.put(
          GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
          (_, _, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() > 0
                && spare.equals(
                    RatisIds.node(append.getServerRequest().getReplyId().toStringUtf8()))) {
              requests.incrementAndGet();
            }
            return true;
          });

      for (int i = 0; i < 100; i++) {
        cluster.commit(GROUP, leader, "value");
      }
      assertThat(requests).hasValueLessThan(10);

      clock.addAndGet(EntryCoalescer.NANOS_MAX);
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

      AtomicLong clock = stopClock(cluster, leader, after(after(leader)));
      long beforeBatch = clock.get() + EntryCoalescer.NANOS_MAX - 1;
      cluster.commit(GROUP, leader, "before");

      pause.set(new CountDownLatch(1));
      var outcome = cluster.node(leader).submit(GROUP, ByteBuffer.allocate(1));
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> {
            clock.updateAndGet(now -> Math.min(now + 2_000_000, beforeBatch));
            return outcome.isDone();
          });
      pause.get().countDown();

      assertThat(outcome.get()).isInstanceOf(SubmissionOutcome.Committed.class);
    } finally {
      pause.get().countDown();
      CodeInjectionForTesting.remove(BEGUN);
    }
  }

  @Test
  void aFollowerWithAFullWindowGetsHeartbeatsOnlyWhenTheyAreDue() throws Exception {
    CountDownLatch pause = new CountDownLatch(1);
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "first");
      awaitApplied(cluster, GROUP, leader);
      AtomicInteger heartbeats = new AtomicInteger();
      RaftPeerId slow = RatisIds.peerId(after(leader));
      var group = cluster.division(leader, GROUP).getMemberId().getGroupId().toByteString();
      CodeInjectionForTesting.put(
          GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
          (_, _, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() == 0
                && append.getServerRequest().getRaftGroupId().getId().equals(group)
                && append.getServerRequest().getReplyId().equals(slow.toByteString())) {
              heartbeats.incrementAndGet();
            }
            return true;
          });
      // Blocks the fsyncs of the follower's Raft log.
      cluster
          .node(after(leader))
          .stageTimes()
          .reportTo((stage, _) -> {
            try {
              var _ = stage == StageTimes.Stage.RAFT_LOG_FSYNC && pause.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          });
      try {
        long start = System.nanoTime();
        for (int i = 0; i < 100; i++) {
          cluster.commit(GROUP, leader, "value");
        }
        int millis = (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        assertThat(heartbeats).hasValueLessThan(10 + millis / 100);

        // Only the slow follower can now confirm the leadership.
        cluster.stopNode(after(after(leader)));
        for (int i = 0; i < 10; i++) {
          cluster.node(leader).readBarrier(GROUP).get();
        }
      } finally {
        pause.countDown();
      }
    } finally {
      CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }
  }

  @Test
  void theAppenderOfAStoppedFollowerSleepsBetweenItsAttempts() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "first");
      awaitApplied(cluster, GROUP, leader);
      var adapter = (StateMachineAdapter) cluster.division(leader, GROUP).getStateMachine();
      RetryingAppender appender = adapter.appenders().get(RatisIds.peerId(after(leader)));
      long before = appender.getCallId(); // Each round of its loop takes an id.

      cluster.stopNode(after(leader));
      Thread.sleep(2_000);

      assertThat(appender.getCallId() - before).isBetween(1L, 500L);
    }
  }

  @Test
  void aFollowerCatchesUpAlthoughAReadBarrierInterruptsEveryRequest() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "first");
      awaitApplied(cluster, GROUP, leader);
      cluster.stopNode(after(leader));
      for (int i = 0; i < 20; i++) {
        cluster
            .node(leader)
            .submit(GROUP, ByteBuffer.allocate(1), List.of(ByteBuffer.allocate(1)))
            .get();
      }
      var adapter = (StateMachineAdapter) cluster.division(leader, GROUP).getStateMachine();
      // A read barrier has this effect on each appender.
      cluster
          .state(leader, GROUP)
          .onDataRead(
              () -> adapter.appenders().get(RatisIds.peerId(after(leader))).triggerHeartbeat());

      cluster.startNode(after(leader));

      awaitApplied(cluster, GROUP, leader);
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
          .until(() -> {
            for (int i = 0; i < 10; i++) {
              cluster.commit(id, leader, "value-" + i);
              awaitApplied(cluster, id, leader);
            }
            return true;
          });
    }
  }

  /** Returns the clock of the follower's delays, once it has all entries. */
  private static AtomicLong stopClock(TestCluster cluster, NodeId leader, NodeId follower)
      throws Exception {
    cluster.commit(GROUP, leader, "first");
    awaitApplied(cluster, GROUP, leader);
    var adapter = (StateMachineAdapter) cluster.division(leader, GROUP).getStateMachine();
    var clock = new AtomicLong(System.nanoTime() + EntryCoalescer.SUSPEND_NANOS_MAX);
    ((CoalescingAppender) adapter.appenders().get(RatisIds.peerId(follower))).useClock(clock::get);
    return clock;
  }

  private static void awaitApplied(TestCluster cluster, RaftGroupId group, NodeId leader) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> {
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
