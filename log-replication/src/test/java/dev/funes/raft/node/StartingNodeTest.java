package dev.funes.raft.node;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that has not opened its ports follows a leader, but takes no part in elections. */
@Timeout(120)
@Tag("cluster")
class StartingNodeTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);

  /** Two of the longest election timeouts of {@link TestCluster}. */
  private static final Duration ELECTIONS = Duration.ofMillis(2_400);

  @TempDir private Path directory;

  @Test
  void itDoesNotStandEvenWithTheLongestLog() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId longer = cluster.awaitLeader(GROUP);
      NodeId shorter = cluster.otherThan(longer);
      cluster.stopNode(shorter);
      cluster.commit(GROUP, longer, "only two have this");
      cluster.up().forEach(cluster::stopNode);

      cluster.startNode(shorter);
      cluster.startNode(longer, /* starting= */ true);
      assertNoLeaderIsElected(cluster);

      cluster.node(longer).markStarting(false);
      assertThat(cluster.awaitLeader(GROUP)).isEqualTo(longer);
    }
  }

  @Test
  void itFollowsALeaderButDoesNotVoteForTheNext() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId starting = cluster.otherThan(leader);
      cluster.stopNode(starting);
      NodeId serving = cluster.otherThan(leader);
      cluster.commit(GROUP, leader, "while it was down");

      cluster.startNode(starting, /* starting= */ true);
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.state(starting, GROUP).applied().contains("while it was down"));
      cluster.stopNode(leader);
      assertNoLeaderIsElected(cluster);

      cluster.node(starting).markStarting(false);
      assertThat(cluster.awaitLeader(GROUP)).isIn(serving, starting);
    }
  }

  @Test
  void itReplaysWhatItHadAppliedWithoutALeader() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      cluster.commit(GROUP, leader, "committed");
      cluster.stopNode(cluster.otherThan(leader));
      cluster.stopNode(cluster.otherThan(leader));
      long committed = cluster.node(leader).status(GROUP).lastIndex();
      var _ =
          cluster.node(leader).submit(GROUP, ByteBuffer.wrap("only in its log".getBytes(UTF_8)));
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.division(leader, GROUP).getRaftLog().getFlushIndex() > committed);
      cluster.stopNode(leader);
      // A process that is killed takes no last checkpoint.
      Files.deleteIfExists(directory.resolve("node-" + leader).resolve("checkpoint-" + GROUP));

      cluster.startNode(leader, /* starting= */ true);

      await()
          .during(Duration.ofMillis(500))
          .atMost(PATIENCE)
          .until(() -> cluster.state(leader, GROUP).applied().equals(List.of("committed")));
      assertThat(cluster.node(leader).status(GROUP).lastIndex()).isGreaterThan(committed);
    }
  }

  private static void assertNoLeaderIsElected(TestCluster cluster) {
    await()
        .during(ELECTIONS)
        .atMost(PATIENCE)
        .until(() -> cluster.up().stream().noneMatch(id -> cluster.node(id).isLeaderReady(GROUP)));
  }
}
