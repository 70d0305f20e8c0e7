package dev.funes.raft.storage;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.node.TestCluster;
import dev.funes.raft.ratis.RatisFixtures;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A Raft log that has lost its end looks torn, and is truncated in the same way. */
@Timeout(120)
@Tag("cluster")
class LostTailTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final int BEFORE = 20;

  @TempDir private Path directory;

  /** Without later entries, Ratis alone would only send heartbeats, and never the lost entries. */
  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void theLeaderResendsEntriesThatAFollowerLost(int laterEntries) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId follower = cluster.otherThan(leader);
      for (int i = 0; i < BEFORE; i++) {
        cluster.commit(GROUP, leader, "value-" + i);
      }
      await()
          .atMost(PATIENCE)
          .until(() -> cluster.state(follower, GROUP).applied().size() == BEFORE);

      cluster.stopNode(follower);
      truncateToHalf(cluster.openRaftLog(follower, GROUP));
      // Otherwise the follower would detect the loss of applied entries and reject its log.
      RatisFixtures.deleteAppliedMark(cluster.raftFiles(follower, GROUP));
      // Causes enough errors that the leader backs off.
      for (int i = 0; i < laterEntries; i++) {
        await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
        cluster.commit(GROUP, leader, "later-" + i);
      }
      cluster.startNode(follower);

      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(cluster.state(follower, GROUP).applied())
                  .isEqualTo(cluster.state(leader, GROUP).applied())
                  .hasSize(BEFORE + laterEntries));
      assertThat(cluster.node(leader).isLeaderReady(GROUP)).isTrue();
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  private static void truncateToHalf(Path log) throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
      file.truncate(end / 2);
    }
  }
}
