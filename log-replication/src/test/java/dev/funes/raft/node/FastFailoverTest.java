package dev.funes.raft.node;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class FastFailoverTest {
  private static final RaftGroupId GROUP = new RaftGroupId(1);

  /** The first election starts after a fifth of this, which is after the checks of each test. */
  private static final int SILENCE_MILLIS = 25_000;

  @TempDir private Path directory;

  @Test
  void theReplicaWithTheLongerLogGoesFirst() throws Exception {
    try (TestCluster cluster = start()) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId shorter = cluster.otherThan(leader);
      cluster.stopNode(shorter);
      NodeId longer = cluster.otherThan(leader);
      cluster.commit(GROUP, leader, "only two have this");
      cluster.stopNode(leader);
      cluster.stopNode(longer);

      cluster.startNode(shorter);
      cluster.startNode(longer);

      connect(cluster, shorter, longer);
      assertThat(isTurn(cluster, shorter, longer, 0)).isFalse();
      assertThat(isTurn(cluster, longer, shorter, 1)).isTrue();
      cluster.stopNode(longer);
      assertThat(isTurn(cluster, shorter, longer, 0)).as("all other replicas are down").isFalse();
    }
  }

  @Test
  void theOrderDecidesBetweenEqualLogs() throws Exception {
    try (TestCluster cluster = start()) {
      NodeId leader = cluster.awaitLeader(GROUP);
      List<NodeId> others = followersWithEqualLogs(cluster, leader);
      NodeId one = others.getFirst();
      NodeId other = others.getLast();

      connect(cluster, one, other);
      assertThat(isTurn(cluster, one, other, 0)).isTrue();
      assertThat(isTurn(cluster, other, one, 1)).isFalse();
    }
  }

  @Test
  void aReplicaWithALongApplyBacklogGoesLast() throws Exception {
    CountDownLatch applies = new CountDownLatch(1);
    try (TestCluster cluster = start()) {
      NodeId leader = cluster.awaitLeader(GROUP);
      List<NodeId> others = cluster.up().stream().filter(node -> !node.equals(leader)).toList();
      NodeId behind = others.getFirst();
      NodeId other = others.getLast();
      cluster.state(behind, GROUP).holdApplies(applies);
      try {
        for (int i = 0; i < 2 * ApplyBacklogs.ENTRIES_MAX; i++) {
          cluster.commit(GROUP, leader, "entry " + i);
        }
        long last = cluster.node(leader).status(GROUP).lastIndex();
        await()
            .atMost(PATIENCE)
            .until(() ->
                others.stream().allMatch(id -> cluster.node(id).status(GROUP).lastIndex() == last));
        connect(cluster, behind, other);

        assertThat(isTurn(cluster, behind, other, 0)).isFalse();
        assertThat(isTurn(cluster, behind, other, -4)).as("four turns later").isTrue();
      } finally {
        applies.countDown();
      }
    }
  }

  @Test
  void aReplicaThatIsSlowToRespondKeepsItsPlaceInTheOrder() throws Exception {
    try (TestCluster cluster = start()) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "the logs are not empty");
      List<NodeId> others = cluster.up().stream().filter(node -> !node.equals(leader)).toList();
      NodeId slow = others.getFirst();
      NodeId other = others.getLast();
      await().atMost(PATIENCE).until(() -> !cluster.state(other, GROUP).applied().isEmpty());

      // A replica responds to a vote request under this lock.
      synchronized (cluster.division(slow, GROUP)) {
        assertThat(isTurn(cluster, other, slow, 1)).isFalse();
        assertThat(isTurn(cluster, other, slow, 0)).as("one turn later").isTrue();
      }
    }
  }

  @Test
  void aReplicaDoesNotStandAgainstACandidateWhoseVoteRequestIsInFlight() throws Exception {
    try (TestCluster cluster = start()) {
      NodeId leader = cluster.awaitLeader(GROUP);
      List<NodeId> others = followersWithEqualLogs(cluster, leader);
      NodeId candidate = others.getFirst();
      NodeId other = others.getLast();
      connect(cluster, candidate, other);

      // The vote requests wait for these locks.
      synchronized (cluster.division(leader, GROUP)) {
        synchronized (cluster.division(other, GROUP)) {
          assertThat(cluster.node(candidate).failover(GROUP).startElection(leader)).isTrue();

          assertThat(isTurn(cluster, other, candidate, 0)).isFalse();
        }
      }
      await().atMost(PATIENCE).until(() -> cluster.node(candidate).isLeaderReady(GROUP));
    }
  }

  private TestCluster start() throws IOException {
    return TestCluster.start(
        directory, 3, 1, all -> all.withElectionMillis(SILENCE_MILLIS, SILENCE_MILLIS + 1));
  }

  private static List<NodeId> followersWithEqualLogs(TestCluster cluster, NodeId leader)
      throws Exception {
    cluster.commit(GROUP, leader, "all have this");
    List<NodeId> others = cluster.up().stream().filter(node -> !node.equals(leader)).toList();
    await()
        .atMost(PATIENCE)
        .until(() -> others.stream().noneMatch(id -> cluster.state(id, GROUP).applied().isEmpty()));
    return others;
  }

  /** Opens the connections, which can take longer than the response timeout. */
  private static void connect(TestCluster cluster, NodeId one, NodeId other) {
    isTurn(cluster, one, other, 0);
    isTurn(cluster, other, one, 0);
  }

  private static boolean isTurn(TestCluster cluster, NodeId node, NodeId other, int before) {
    return cluster.node(node).failover(GROUP).isOurTurn(List.of(other), before);
  }
}
