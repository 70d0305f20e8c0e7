package dev.funes.raft.ratis;

import static dev.funes.cluster.RaftGroupId.METADATA;
import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.raft.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults of Ratis' election timer that the replacement of {@code FollowerState} corrects. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class ElectionTimerTest {

  private static final NodeId VOTER = new NodeId(1);
  private static final NodeId LISTENER = new NodeId(2);

  @TempDir private Path directory;

  @Test
  void aListenerIsPromotedWhileItsTimerWaitsForTheServersLock() throws Exception {
    try (TestCluster cluster = TestCluster.startWithOneMetadataVoter(directory, 2)) {
      cluster.commit(METADATA, cluster.awaitLeader(METADATA), "first");
      await().atMost(PATIENCE).until(() -> !cluster.state(LISTENER, METADATA).applied().isEmpty());
      cluster.stopNode(VOTER);
      RaftServer.Division listener = cluster.division(LISTENER, METADATA);
      Thread timer = timerOf(listener);

      CompletableFuture<AppendEntriesReplyProto> response;
      // Ratis holds this lock while it takes a new configuration from a request.
      synchronized (listener) {
        await().atMost(PATIENCE).until(() -> timer.getState() == Thread.State.BLOCKED);
        response =
            ((RaftServerAsynchronousProtocol) listener)
                .appendEntriesAsync(promotion(cluster, listener));
      }

      assertThat(response.get().getResult())
          .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
      assertThat(listener.getInfo().isListener()).isFalse();
    }
  }

  @Test
  void aLeaderThatLostItsQuorumStandsBeforeRatisWouldLetIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 3)) {
      NodeId leader = cluster.awaitLeader(METADATA);
      RaftServer.Division alone = cluster.division(leader, METADATA);
      Duration ratisWait =
          Duration.ofMillis(
              RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(
                      alone.getRaftServer().getProperties())
                  .toLong(TimeUnit.MILLISECONDS));

      cluster.stopNode(cluster.otherThan(leader));
      cluster.stopNode(cluster.otherThan(leader));
      await().atMost(PATIENCE).until(() -> !alone.getInfo().isLeader());

      // The candidacy is too short to observe, but it ends the timer's thread.
      assertThat(timerOf(alone).join(ratisWait.minusSeconds(1))).isTrue();
    }
  }

  private static Thread timerOf(RaftServer.Division replica) {
    String name = replica.getMemberId() + "-FollowerState";
    return await()
        .atMost(PATIENCE)
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals(name))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Builds the leader's next request, whose entry makes both nodes voters. */
  private static AppendEntriesRequestProto promotion(
      TestCluster cluster, RaftServer.Division listener) {
    TermIndex last = listener.getRaftLog().getLastEntryTermIndex();
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisIds.peerId(VOTER).toByteString())
                .setReplyId(listener.getId().toByteString())
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder()
                        .setId(listener.getMemberId().getGroupId().toByteString())))
        .setLeaderTerm(last.getTerm())
        .setLeaderCommit(last.getIndex())
        .setPreviousLog(last.toProto())
        .addEntries(
            LogEntryProto.newBuilder()
                .setTerm(last.getTerm())
                .setIndex(last.getIndex() + 1)
                .setConfigurationEntry(
                    RaftConfigurationProto.newBuilder()
                        .addPeers(RatisIds.peer(cluster.endpoint(VOTER)).getRaftPeerProto())
                        .addPeers(RatisIds.peer(cluster.endpoint(LISTENER)).getRaftPeerProto())))
        .build();
  }
}
