package dev.funes.raft.ratis;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.raft.node.ReplicaProbe;
import dev.funes.raft.node.TestCluster;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LeaderCommitTest {
  private static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final ByteString LEADER = ByteString.copyFromUtf8("1");

  /** Ratis' injection point for a follower that receives entries. */
  private static final String BEGUN = "RaftServerImpl.appendEntries";

  @TempDir private Path directory;

  /** Readiness and the scrubber both wait until the follower has applied that index. */
  @Test
  @Tag("cluster")
  void aFollowerThatCatchesUpKnowsTheLeadersCommitIndex() throws Exception {
    CountDownLatch received = new CountDownLatch(1);
    CountDownLatch resume = new CountDownLatch(1);
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(GROUP);
      NodeId follower = cluster.otherThan(leader);
      cluster.commit(GROUP, leader, "first");
      await().atMost(PATIENCE).until(() -> !cluster.state(follower, GROUP).applied().isEmpty());
      cluster.stopNode(follower);
      for (int i = 0; i < 3; i++) { // One request holds only one of these.
        cluster.commit(GROUP, leader, "x".repeat(RatisSettings.ENTRY_BYTES_MAX / 2));
      }
      long committed = progress(cluster, leader).committedIndex();
      var group = cluster.division(leader, GROUP).getMemberId().getGroupId().toByteString();
      pauseAtFirstEntries(follower, group, received, resume);
      try {
        cluster.startNode(follower);
        assertThat(received.await(30, TimeUnit.SECONDS)).isTrue();

        ReplicaProgress progress = progress(cluster, follower);
        assertThat(progress.lastIndex()).isLessThan(committed);
        assertThat(requireNonNull(progress.leader()).committedIndex())
            .isGreaterThanOrEqualTo(committed);
        assertThat(cluster.state(follower, GROUP).leaderCommitted())
            .isGreaterThanOrEqualTo(committed);
      } finally {
        resume.countDown();
        CodeInjectionForTesting.remove(BEGUN);
      }
    }
  }

  @Test
  void aRequestWithoutAnAttachedIndexHasItsOwn() {
    assertThat(LeaderCommit.of(request(5).build())).isEqualTo(5);
  }

  @Test
  void theCommitIndexesOfOtherReplicasAreIgnoredAndRemoved() {
    AppendEntriesRequestProto listed =
        request(5)
            .addCommitInfos(
                CommitInfoProto.newBuilder()
                    .setServer(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("2")))
                    .setCommitIndex(9))
            .build();

    assertThat(LeaderCommit.of(listed)).isEqualTo(5);
    assertThat(LeaderCommit.attach(listed, 5).getCommitInfosList()).isEmpty();
  }

  @Test
  void theIndexThatRatisCommitsStaysLowered() {
    AppendEntriesRequestProto sent = LeaderCommit.attach(request(5).build(), 100);

    assertThat(LeaderCommit.of(sent)).isEqualTo(100);
    assertThat(sent.getLeaderCommit()).isEqualTo(5);
  }

  private static AppendEntriesRequestProto.Builder request(long leaderCommit) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(LEADER))
        .setLeaderCommit(leaderCommit);
  }

  private static void pauseAtFirstEntries(
      NodeId follower, ByteString group, CountDownLatch received, CountDownLatch resume) {
    CodeInjectionForTesting.put(
        BEGUN,
        (self, _, arguments) -> {
          if (RatisIds.peerId(follower).equals(self)
              && arguments[arguments.length - 1] instanceof AppendEntriesRequestProto append
              && append.getServerRequest().getRaftGroupId().getId().equals(group)
              && append.getEntriesCount() > 0) {
            received.countDown();
            try {
              return resume.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          }
          return true;
        });
  }

  private static ReplicaProgress progress(TestCluster cluster, NodeId node) {
    return requireNonNull(ReplicaProbe.of(cluster.node(node), GROUP)).progress();
  }
}
