package dev.funes.raft.node;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.SubmissionOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class RaftNodeTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);

  @TempDir private Path directory;

  @Test
  void keepsTheOrderOfEachThreadAndTheSameListOnEveryNode() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      List<CompletableFuture<SubmissionOutcome>> submitted = new ArrayList<>();
      List<Thread> threads = new ArrayList<>();
      for (int t = 0; t < 4; t++) {
        String name = "thread-" + t + "-";
        threads.add(
            Thread.ofPlatform()
                .start(() -> {
                  for (int i = 0; i < 100; i++) {
                    CompletableFuture<SubmissionOutcome> one =
                        cluster.node(leader).submit(GROUP, bytes(name + i));
                    synchronized (submitted) {
                      submitted.add(one);
                    }
                  }
                }));
      }
      for (Thread thread : threads) {
        thread.join();
      }

      for (CompletableFuture<SubmissionOutcome> one : submitted) {
        assertThat(one.get(30, TimeUnit.SECONDS)).isInstanceOf(SubmissionOutcome.Committed.class);
      }
      List<String> list = cluster.state(leader, GROUP).applied();
      assertThat(list).hasSize(400);
      for (int t = 0; t < 4; t++) {
        String name = "thread-" + t + "-";
        assertThat(list.stream().filter(s -> s.startsWith(name)).toList())
            .isEqualTo(Stream.iterate(0, i -> i + 1).limit(100).map(i -> name + i).toList());
      }
      for (NodeId node : cluster.up()) {
        await()
            .atMost(PATIENCE)
            .untilAsserted(() -> assertThat(cluster.state(node, GROUP).applied()).isEqualTo(list));
      }
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void returnsTheResultOfApply() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      NodeId leader = cluster.awaitLeader(GROUP);

      assertThat(cluster.commit(GROUP, leader, "a")).isEqualTo("0");
      assertThat(cluster.commit(GROUP, leader, "b")).isEqualTo("1");
      cluster.node(leader).readBarrier(GROUP).get(30, TimeUnit.SECONDS);

      RaftGroupStatus status = cluster.node(leader).status(GROUP);
      assertThat(status.leader()).isEqualTo(leader);
      assertThat(status.leaderReady()).isTrue();
      assertThat(status.appliedIndex()).isEqualTo(status.lastIndex()).isEqualTo(2);
      assertThat(status.committedIndex()).isEqualTo(2);
      assertThat(status.followers()).isEmpty();
    }
  }

  /** Request threads read the status, and an append holds this lock while the disk hangs. */
  @Test
  void statusDoesNotWaitForTheLockOfTheRaftLog() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "a");
      RaftNode node = cluster.node(leader);
      RaftLogBase log = (RaftLogBase) node.local(GROUP).division().getRaftLog();

      try (AutoCloseableLock _ = log.writeLock()) {
        RaftGroupStatus status =
            CompletableFuture.supplyAsync(() -> node.status(GROUP)).get(30, TimeUnit.SECONDS);
        assertThat(status.lastIndex()).isEqualTo(log.getLastEntryTermIndex().getIndex());
      }
    }
  }

  @Test
  void aFollowerRejectsACommandAndNamesTheLeader() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId follower = cluster.otherThan(leader);
      await().atMost(PATIENCE).until(() -> leader.equals(cluster.node(follower).leader(GROUP)));

      SubmissionOutcome outcome =
          cluster.node(follower).submit(GROUP, bytes("x")).get(30, TimeUnit.SECONDS);

      assertThat(outcome).isEqualTo(new SubmissionOutcome.NotLeader(leader, false));
      assertThat(cluster.commit(GROUP, leader, "y")).as("x was surely not written").isEqualTo("0");
      cluster.node(follower).readBarrier(GROUP).get(30, TimeUnit.SECONDS);
      assertThat(cluster.state(follower, GROUP).applied()).containsExactly("y");
      assertThat(cluster.node(leader).status(GROUP).followers())
          .extracting(RaftGroupStatus.Follower::node)
          .containsExactlyInAnyOrderElementsOf(
              cluster.up().stream().filter(id -> !id.equals(leader)).toList());
    }
  }

  @Test
  void failsOverAndTheOldLeaderRejoins() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId first = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, first, "before");
      // Ratis ignores the vote of a replica whose log is still empty.
      await()
          .atMost(PATIENCE)
          .until(() ->
              cluster.up().stream().noneMatch(id -> cluster.state(id, GROUP).applied().isEmpty()));

      cluster.stopNode(first);
      NodeId second = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, second, "between");
      cluster.startNode(first);
      cluster.commit(GROUP, cluster.awaitLeader(GROUP), "after");

      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(cluster.state(first, GROUP).applied())
                  .containsExactly("before", "between", "after"));
      assertThat(cluster.state(second, GROUP).leadership().getFirst()).isTrue();
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  /** Another node may have become leader and committed more. */
  @Test
  void anIsolatedLeaderCannotReuseAnEarlierReadConfirmation() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "x");
      cluster.node(leader).readBarrier(GROUP).get(30, TimeUnit.SECONDS);

      cluster.stopNode(cluster.otherThan(leader));
      cluster.stopNode(cluster.otherThan(leader));

      assertThatThrownBy(() -> cluster.node(leader).readBarrier(GROUP).get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(RaftUnavailableException.class);
    }
  }

  @Test
  void stopsTheNodeWhenApplyCannotWrite() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "fine");

      CompletableFuture<SubmissionOutcome> outcome =
          cluster.node(leader).submit(GROUP, bytes(ListState.POISON));

      await().atMost(PATIENCE).until(() -> !cluster.fatals().isEmpty());
      assertThat(cluster.fatals().getFirst())
          .isEqualTo(
              "raft group 1 cannot apply index 2: NoSuchFileException: /data/groups/1/segment.log");
      assertThat(outcome.get(30, TimeUnit.SECONDS))
          .isNotInstanceOf(SubmissionOutcome.Committed.class);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(cluster.fatals())
                  .contains("raft group 1 on this node stopped unexpectedly"));
    }
  }

  @Test
  void theOutcomeIsUnknownWithoutAQuorum() throws Exception {
    // Elections slow enough that the leader still leads after the other node is down.
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            2,
            1,
            settings -> settings.withProposalMillisMax(500).withElectionMillis(4_000, 8_000))) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.stopNode(cluster.otherThan(leader));

      SubmissionOutcome outcome =
          cluster.node(leader).submit(GROUP, bytes("x")).get(30, TimeUnit.SECONDS);

      switch (outcome) {
        case SubmissionOutcome.Unknown(String why) -> assertThat(why).contains("500 ms");
        case SubmissionOutcome.NotLeader(NodeId now, boolean outcomeUnknown) ->
            assertThat(outcomeUnknown).as("leader %s", now).isTrue();
        default -> throw new AssertionError("expected an unknown outcome, was " + outcome);
      }
      assertThatThrownBy(() -> cluster.node(leader).readBarrier(GROUP).get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(RaftUnavailableException.class);
    }
  }

  @Test
  void enforcesTheExactCommandSizeLimit() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      RaftNode node = cluster.node(leader);

      SubmissionOutcome tooLarge =
          node.submit(GROUP, ByteBuffer.allocate(RaftSettings.COMMAND_BYTES_MAX + 1))
              .get(30, TimeUnit.SECONDS);
      SubmissionOutcome fits =
          node.submit(GROUP, ByteBuffer.allocate(RaftSettings.COMMAND_BYTES_MAX))
              .get(30, TimeUnit.SECONDS);

      assertThat(tooLarge).isInstanceOf(SubmissionOutcome.Rejected.class);
      assertThat(tooLarge.toString()).contains("limit of " + RaftSettings.COMMAND_BYTES_MAX);
      assertThat(fits).isInstanceOf(SubmissionOutcome.Committed.class);
    }
  }

  @Test
  void movesLeadershipToThePreferredLeaders() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(directory, 3, 3, settings -> settings.withBalanceMillis(500))) {
      for (RaftGroupId group : cluster.node(new NodeId(1)).raftGroups()) {
        NodeId preferred = cluster.placement().preferredLeader(group);
        await().atMost(PATIENCE).until(() -> cluster.node(preferred).isLeaderReady(group));
      }
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void transfersLeadershipWithoutAnElectionTimeout() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId first = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, first, "before");
      long term = cluster.node(first).status(GROUP).term();

      cluster.node(first).transferAllLeaderships();

      assertThat(cluster.node(first).isLeaderReady(GROUP)).isFalse();
      NodeId second = cluster.awaitLeader(GROUP);
      assertThat(second).isNotEqualTo(first).isEqualTo(cluster.node(first).leader(GROUP));
      assertThat(cluster.node(second).status(GROUP).term()).isEqualTo(term + 1);
      cluster.commit(GROUP, second, "after");
      assertThat(cluster.state(second, GROUP).applied()).containsExactly("before", "after");
    }
  }

  @Test
  void theOnlyVoterKeepsLeadership() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      NodeId only = cluster.awaitLeader(GROUP);

      cluster.node(only).transferAllLeaderships();

      assertThat(cluster.node(only).isLeaderReady(GROUP)).isTrue();
    }
  }

  @Test
  void saysWhyItCannotStart() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      assertThatThrownBy(() ->
              RaftNode.start(
                  RaftSettings.in(directory.resolve("second")),
                  cluster.placement().nodes().getFirst(),
                  cluster::placement,
                  (message, cause) -> {},
                  group -> {}))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith("node 1 cannot start its raft groups on 127.0.0.1:")
          .hasMessageContaining("in use");
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
