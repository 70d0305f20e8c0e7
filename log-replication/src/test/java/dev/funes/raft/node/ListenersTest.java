package dev.funes.raft.node;

import static dev.funes.cluster.RaftGroupId.METADATA;
import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class ListenersTest {

  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId FOUNDED = new NodeId(2);
  private static final NodeId DEMOTED = new NodeId(3);

  @TempDir private Path directory;

  @Test
  void listenersFollowTheLogAndOutliveTheVotersWithoutElectingALeader() throws Exception {
    try (TestCluster cluster = TestCluster.startWithOneMetadataVoter(directory, 3)) {
      assertThat(cluster.awaitLeader(METADATA)).isEqualTo(LEADER);
      RaftNode leader = cluster.node(LEADER);
      assertThat(leader.voters(METADATA).listeners()).containsExactly(FOUNDED, DEMOTED);
      cluster.commit(METADATA, LEADER, "first");
      assertReads(cluster, FOUNDED, "first");
      assertReads(cluster, DEMOTED, "first");

      leader.addVoter(METADATA, cluster.endpoint(DEMOTED)).join();
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.division(DEMOTED, METADATA).getInfo().isFollower());
      leader.addListener(METADATA, cluster.endpoint(DEMOTED)).join();
      cluster.commit(METADATA, LEADER, "second");
      assertReads(cluster, DEMOTED, "first", "second");
      assertThat(leader.status(METADATA).keepsUp(DEMOTED, Long.MAX_VALUE)).isFalse();
      assertThat(leader.status(METADATA).isCaughtUp(DEMOTED, Long.MAX_VALUE)).isTrue();

      cluster.stopNode(LEADER);
      await()
          .atMost(PATIENCE)
          .until(() ->
              cluster.node(FOUNDED).leader(METADATA) == null
                  && cluster.node(DEMOTED).leader(METADATA) == null);
      cluster.startNode(LEADER);
      assertThat(cluster.awaitLeader(METADATA)).isEqualTo(LEADER);

      cluster.commit(METADATA, LEADER, "third");
      assertReads(cluster, FOUNDED, "first", "second", "third");
      assertReads(cluster, DEMOTED, "first", "second", "third");
      assertThat(cluster.left()).isEmpty();
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void aListenerCopiesACheckpointAndIsAddedAgainAfterItsRemoval() throws Exception {
    try (TestCluster cluster = TestCluster.startWithOneMetadataVoter(directory, 2)) {
      RaftNode leader = cluster.node(cluster.awaitLeader(METADATA));
      cluster.commit(METADATA, LEADER, "first");
      assertReads(cluster, FOUNDED, "first");
      long last = leader.status(METADATA).lastIndex();
      cluster.stopNode(FOUNDED);
      ListState source = cluster.state(LEADER, METADATA);
      source.purgeBehind(0);
      for (int i = 0; i < 10; i++) {
        cluster.commit(METADATA, LEADER, "x".repeat(1 << 20));
      }
      cluster.checkpoint(LEADER, METADATA);
      await().atMost(PATIENCE).until(() -> cluster.firstKept(LEADER, METADATA) > last + 1);

      cluster.startNode(FOUNDED);
      ListState copy = cluster.state(FOUNDED, METADATA);
      copy.copyFrom(source);
      copy.fetchBy(CompletableFuture.completedFuture(source.latestCheckpoint()));
      await().atMost(PATIENCE).until(() -> copy.applied().size() == 11);

      leader.removeVoter(METADATA, FOUNDED).join();
      assertThat(leader.voters(METADATA).listeners()).isEmpty();
      leader.addListener(METADATA, cluster.endpoint(FOUNDED)).join();
      cluster.commit(METADATA, LEADER, "last");

      await().atMost(PATIENCE).until(() -> copy.applied().contains("last"));
      assertThat(cluster.left()).isEmpty();
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  /** The first read barrier that succeeds must show every value. */
  private static void assertReads(TestCluster cluster, NodeId node, String... values) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> cluster.node(node).readBarrier(METADATA).join());
    assertThat(cluster.state(node, METADATA).applied()).containsExactly(values);
  }
}
