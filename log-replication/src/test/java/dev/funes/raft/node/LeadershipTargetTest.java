package dev.funes.raft.node;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.ReplicaBehindException;
import dev.funes.raft.SubmissionOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the choice of a leadership transfer target: a replica that has the entries but has not
 * applied them is not eligible.
 */
@Timeout(120)
@Tag("cluster")
class LeadershipTargetTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final int ENTRIES = 400;

  @TempDir private Path directory;

  @Test
  void aTransferRequiresAShortApplyBacklog() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId successor = cluster.otherThan(leader);
      cluster
          .node(leader)
          .useAppliedIndexes((node, id) ->
              CompletableFuture.completedFuture(cluster.node(node).status(id).appliedIndex()));
      CountDownLatch applies = new CountDownLatch(1);
      cluster.state(successor, GROUP).holdApplies(applies);
      try {
        submit(cluster, leader, ENTRIES);
        await()
            .atMost(PATIENCE)
            .until(() -> cluster.node(leader).status(GROUP).keepsUp(successor, 10_000));

        assertThatThrownBy(() -> transfer(cluster, leader, successor))
            .hasCauseInstanceOf(ReplicaBehindException.class)
            .hasMessageFindingMatch(
                "raft group 1: node " + successor + " has yet to apply \\d{3} entries");
        assertThat(cluster.node(leader).isLeaderReady(GROUP)).isTrue();
      } finally {
        applies.countDown();
      }

      await()
          .atMost(PATIENCE)
          .until(() -> cluster.state(successor, GROUP).applied().size() == ENTRIES);
      transfer(cluster, leader, successor);
      await().atMost(PATIENCE).until(() -> cluster.node(successor).isLeaderReady(GROUP));
    }
  }

  @Test
  void aTransferFailsIfTheTargetDoesNotReportItsAppliedIndex() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId successor = cluster.otherThan(leader);

      cluster
          .node(leader)
          .useAppliedIndexes(
              (_, _) -> CompletableFuture.failedFuture(new IOException("connection refused")));
      assertThatThrownBy(() -> transfer(cluster, leader, successor))
          .hasCauseInstanceOf(RaftUnavailableException.class)
          .hasMessageContaining("node " + successor + " did not report its applied index")
          .hasRootCauseMessage("connection refused");
      cluster
          .node(leader)
          .useAppliedIndexes((_, _) -> {
            throw new IllegalStateException("the node closes");
          });
      assertThatThrownBy(() -> transfer(cluster, leader, successor))
          .hasRootCauseMessage("the node closes");

      assertThat(cluster.node(leader).isLeaderReady(GROUP)).isTrue();
    }
  }

  private static void transfer(TestCluster cluster, NodeId leader, NodeId successor)
      throws Exception {
    cluster.node(leader).transferLeadership(GROUP, successor).get(30, TimeUnit.SECONDS);
  }

  private static void submit(TestCluster cluster, NodeId leader, int count) throws Exception {
    List<CompletableFuture<SubmissionOutcome>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(cluster.node(leader).submit(GROUP, ByteBuffer.wrap(("value-" + i).getBytes(UTF_8))));
    }
    for (CompletableFuture<SubmissionOutcome> one : all) {
      assertThat(one.get(30, TimeUnit.SECONDS)).isInstanceOf(SubmissionOutcome.Committed.class);
    }
  }
}
