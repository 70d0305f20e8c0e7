package dev.funes.raft.ratis;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.node.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests of simulated leaders and candidates to one real follower. */
@Timeout(120)
@Tag("cluster")
class EntryIntakeTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);

  /** Ratis' injection points: when a request arrives, and when its entries are in the log. */
  private static final String BEGUN = "RaftServerImpl.appendEntries";

  private static final String IN_LOG = BEGUN + ".logComplete";

  private static final NodeId FOLLOWER = new NodeId(1);
  private static final NodeId FIRST = new NodeId(2);
  private static final NodeId SECOND = new NodeId(3);
  private static final long TERM = 5;

  @TempDir private Path directory;
  private TestCluster cluster;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    cluster = TestCluster.startOnly(directory, FOLLOWER, 3);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.endpoint(FOLLOWER).raftPort())
            .usePlaintext()
            .build();
  }

  @AfterEach
  void stop() {
    CodeInjectionForTesting.remove(BEGUN);
    CodeInjectionForTesting.remove(IN_LOG);
    channel.shutdownNow();
    cluster.close();
  }

  /** Otherwise the old leader could commit an entry that the new leader lacks. */
  @Test
  void entriesAreNotConfirmedWhenAnotherLeaderWasVotedForMeanwhile() {
    AtomicReference<@Nullable RequestVoteReplyProto> vote = new AtomicReference<>();
    onceInLog(() -> vote.set(vote(SECOND, TERM + 1)));
    Leader leader = new Leader();

    leader.begin().onNext(entry(FIRST, TERM));

    await().atMost(PATIENCE).until(() -> !leader.replies.isEmpty());
    assertThat(vote.get())
        .satisfies(response -> assertThat(response.getServerReply().getSuccess()).isTrue());
    assertThat(leader.replies.getFirst().getResult()).isEqualTo(AppendResult.NOT_LEADER);
    assertThat(leader.replies.getFirst().getServerReply().getSuccess()).isFalse();
    assertThat(leader.replies.getFirst().getTerm()).isEqualTo(TERM + 1);
  }

  /** A replica that has not started is behind the same gate as one that stops. */
  @Test
  void aReplicaThatIsNotRunningRejectsTheNoticeOfACheckpoint() {
    RaftServer.Division division = cluster.division(FOLLOWER, GROUP);
    ((StateMachineAdapter) division.getStateMachine()).appendGate().close();
    var notice = InstallSnapshotRequestProto.newBuilder().setServerRequest(header(FIRST));
    notice
        .setLeaderTerm(TERM)
        .getNotificationBuilder()
        .getFirstAvailableTermIndexBuilder()
        .setTerm(TERM)
        .setIndex(100);

    assertThatThrownBy(
            () -> EntryIntake.wrap(division.getRaftServer()).installSnapshot(notice.build()))
        .isInstanceOf(ServerNotReadyException.class);
    assertThat(division.getInfo().getCurrentTerm()).isLessThan(TERM);
  }

  @Test
  void entriesOfTheCurrentTermAreConfirmed() {
    Leader leader = new Leader();

    leader.begin().onNext(entry(FIRST, TERM));

    await().atMost(PATIENCE).until(() -> !leader.replies.isEmpty());
    assertThat(leader.replies.getFirst().getResult()).isEqualTo(AppendResult.SUCCESS);
    assertThat(leader.replies.getFirst().getMatchIndex()).isZero();
  }

  @Test
  void aHeartbeatDoesNotCommitTheFirstEntryOfADeposedLeader() {
    Leader before = new Leader();
    before.begin().onNext(entry(FIRST, TERM));
    await().atMost(PATIENCE).until(() -> !before.replies.isEmpty());
    Leader after = new Leader();
    var stream = after.begin();

    stream.onNext(entry(SECOND, TERM + 1).toBuilder().clearEntries().setLeaderCommit(0).build());
    await().atMost(PATIENCE).until(() -> after.replies.size() == 1);
    stream.onNext(entry(SECOND, TERM + 1));

    await().atMost(PATIENCE).until(() -> after.replies.size() == 2);
    assertThat(after.replies.getLast().getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  /** Else the old entry could replace the new one, which may be committed. */
  @Test
  void appendsFromTwoLeadersAreSerialized() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch resume = new CountDownLatch(1);
    AtomicBoolean secondBegun = new AtomicBoolean();
    onceInLog(() -> {
      held.countDown();
      assertThat(resume.await(30, TimeUnit.SECONDS)).isTrue();
    });
    CodeInjectionForTesting.put(
        BEGUN,
        (_, from, _) -> {
          if (RatisIds.peerId(SECOND).equals(from)) {
            secondBegun.set(true);
          }
          return true;
        });
    Leader before = new Leader();
    Leader after = new Leader();

    before.begin().onNext(entry(FIRST, TERM));
    assertThat(held.await(30, TimeUnit.SECONDS)).isTrue();
    after.begin().onNext(entry(SECOND, TERM + 1));

    await().during(Duration.ofMillis(500)).until(() -> !secondBegun.get());
    resume.countDown();
    await().atMost(PATIENCE).until(() -> !after.replies.isEmpty());
    assertThat(after.replies.getFirst().getResult()).isEqualTo(AppendResult.SUCCESS);
    assertThat(cluster.node(FOLLOWER).status(GROUP).lastIndex()).isZero();
    assertThat(cluster.fatals()).isEmpty();
  }

  /** As leader it would append its own entries, which the incoming entry would overwrite. */
  @Test
  void anElectionWaitsForARunningAppend() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch resume = new CountDownLatch(1);
    onceInLog(() -> {
      held.countDown();
      assertThat(resume.await(30, TimeUnit.SECONDS)).isTrue();
    });
    Leader leader = new Leader();
    leader.begin().onNext(entry(FIRST, TERM));
    assertThat(held.await(30, TimeUnit.SECONDS)).isTrue();

    var election =
        RaftServerProtocolServiceGrpc.newFutureStub(channel)
            .startLeaderElection(
                StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(header(FIRST))
                    .setLeaderLastEntry(TermIndexProto.newBuilder().setTerm(TERM).setIndex(0))
                    .build());

    await().during(Duration.ofMillis(500)).until(() -> !election.isDone());
    resume.countDown();
    assertThat(election.get(30, TimeUnit.SECONDS).getServerReply().getSuccess()).isTrue();
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Runs a step on the thread that has appended the simulated entry to the follower's log. */
  private void onceInLog(Step step) {
    AtomicBoolean done = new AtomicBoolean();
    CodeInjectionForTesting.put(
        IN_LOG,
        (_, _, _) -> {
          if (cluster.node(FOLLOWER).status(GROUP).lastIndex() == 0
              && done.compareAndSet(false, true)) {
            try {
              step.run();
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          }
          return true;
        });
  }

  private RequestVoteReplyProto vote(NodeId candidate, long term) {
    return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(candidate))
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(TERM).setIndex(0))
                .build());
  }

  /** Builds a request with the entry at index 0. */
  private AppendEntriesRequestProto entry(NodeId leader, long term) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(header(leader))
        .setLeaderTerm(term)
        .setLeaderCommit(-1)
        .addEntries(
            LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(0)
                .setStateMachineLogEntry(
                    StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setLogData(ByteString.copyFromUtf8("from " + leader))))
        .build();
  }

  private RaftRpcRequestProto header(NodeId from) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(RatisIds.peerId(from).toByteString())
        .setReplyId(RatisIds.peerId(FOLLOWER).toByteString())
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder()
                .setId(RatisIds.groupId(cluster.placement().clusterId(), GROUP).toByteString()))
        .setCallId(1)
        .build();
  }

  private final class Leader implements StreamObserver<AppendEntriesReplyProto> {
    private final List<AppendEntriesReplyProto> replies = new CopyOnWriteArrayList<>();

    CallStreamObserver<AppendEntriesRequestProto> begin() {
      var stream =
          (CallStreamObserver<AppendEntriesRequestProto>)
              RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
      await().atMost(PATIENCE).until(stream::isReady);
      return stream;
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      replies.add(reply);
    }

    @Override
    public void onError(Throwable t) {}

    @Override
    public void onCompleted() {}
  }
}
