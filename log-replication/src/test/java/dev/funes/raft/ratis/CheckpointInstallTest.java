package dev.funes.raft.ratis;

import static dev.funes.raft.node.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.node.ListState;
import dev.funes.raft.node.TestCluster;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower continues after a copied checkpoint, whatever its own Raft log held before. */
@Timeout(120)
@Tag("slow")
class CheckpointInstallTest {

  private static final RaftGroupId GROUP = new RaftGroupId(1);

  @TempDir private Path directory;
  private TestCluster cluster;
  private NodeId leader;

  @BeforeEach
  void start() throws Exception {
    // The leader must keep its leadership while followers are blocked or being stopped.
    cluster =
        TestCluster.start(directory, 3, 1, settings -> settings.withElectionMillis(1_500, 3_000));
    leader = cluster.awaitLeader(GROUP);
    cluster.commit(GROUP, leader, "first");
    for (NodeId node : cluster.up()) {
      awaitApplied(node, "first");
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void runningFollowerContinuesWhenItsLastLogFileHadJustBeenClosed() throws Exception {
    NodeId follower = cluster.otherThan(leader);
    ListState state = cluster.state(follower, GROUP);
    CompletableFuture<@Nullable TermIndexed> fetch = new CompletableFuture<>();
    state.fetchBy(fetch);
    CountDownLatch applies = new CountDownLatch(1);
    state.holdApplies(applies);
    try {
      fillFileWithData();
      long filled = cluster.node(leader).status(GROUP).lastIndex();
      await().atMost(PATIENCE).until(() -> status(follower).committedIndex() == filled);
      leaveBehind(follower);
      await().atMost(PATIENCE).until(state::isFetchBegun);
    } finally {
      applies.countDown();
    }
    // The follower accepts no entries during the copy, so nothing follows the file it closes now.
    long last = status(follower).lastIndex();
    await()
        .atMost(PATIENCE)
        .until(() -> cluster.raftLogFiles(follower, GROUP).toString().contains("-" + last));

    state.copyFrom(cluster.state(leader, GROUP));
    fetch.complete(cluster.state(leader, GROUP).latestCheckpoint());

    assertFollows(follower);
  }

  /** Version 0.1.0 left an empty open file and then rejected every entry after the checkpoint. */
  @Test
  void followerStartsWithAnEmptyOpenFileBeforeItsCopiedCheckpoint() throws Exception {
    NodeId follower = cluster.otherThan(leader);
    long next = status(follower).lastIndex() + 1;
    cluster.stopNode(follower);
    purgeLeaderPast(next);
    Path open = cluster.openRaftLog(follower, GROUP);
    for (String file : cluster.raftLogFiles(follower, GROUP)) {
      Files.delete(open.resolveSibling(file));
    }
    ByteBuffer empty = ByteBuffer.allocate(4096).put(SegmentedRaftLogFormat.getHeaderBytebuffer());
    Files.write(open.resolveSibling("log_inprogress_" + next), empty.array());
    cluster.state(follower, GROUP).copyFrom(cluster.state(leader, GROUP));

    cluster.startNode(follower);

    assertFollows(follower);
    assertThat(cluster.state(follower, GROUP).asked()).isZero();
  }

  /** As a leader it would later send them to a lagging follower as if they were committed. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void formerLeaderKeepsNoUncommittedEntriesBelowTheCheckpoint(boolean copiedBeforeStart)
      throws Exception {
    NodeId former = leader;
    List<NodeId> others = cluster.up().stream().filter(node -> !node.equals(former)).toList();
    long committed = status(former).lastIndex();
    submitUncommitted(others, 100);
    cluster.stopNode(former);
    for (NodeId node : others) {
      cluster.startNode(node);
    }
    leader = cluster.awaitLeader(GROUP);
    purgeLeaderPast(committed + 1);
    ListState source = cluster.state(leader, GROUP);
    assertThat(source.latestCheckpoint().index()).isLessThan(committed + 100);

    if (copiedBeforeStart) {
      cluster.state(former, GROUP).copyFrom(source);
      cluster.startNode(former);
    } else {
      cluster.startNode(former);
      cluster.state(former, GROUP).copyFrom(source);
      cluster
          .state(former, GROUP)
          .fetchBy(CompletableFuture.completedFuture(source.latestCheckpoint()));
    }

    assertFollows(former);
    assertThat(cluster.firstKept(former, GROUP)).isEqualTo(source.latestCheckpoint().index() + 1);
  }

  /**
   * A restarted appender expects an empty follower. And a heartbeat can overtake entries, so the
   * leader may learn of an outdated end of the follower's log.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followerThatNeedsNoCheckpointGetsEntriesAlthoughItsLeaderExpectedToSendOne(boolean restarted)
      throws Exception {
    NodeId follower = cluster.otherThan(leader);
    long outdated = status(follower).lastIndex() + 1;
    purgeLeaderPast(outdated);
    RetryingAppender appender =
        ((StateMachineAdapter) cluster.division(leader, GROUP).getStateMachine())
            .appenders()
            .get(RatisIds.peerId(follower));
    await().atMost(PATIENCE).until(() -> appender.follower().index() == status(leader).lastIndex());
    cluster.up().stream()
        .filter(node -> !node.equals(leader) && !node.equals(follower))
        .forEach(cluster::stopNode);

    if (restarted) {
      appender.getLeaderState().restart(appender);
    } else {
      appender.getFollower().setNextIndex(outdated);
    }

    assertFollows(follower);
    assertThat(cluster.state(follower, GROUP).asked()).isZero();
  }

  /** A Raft log without any entry would look lost at the next start. */
  @Test
  void purgeKeepsTheFileWithTheLastEntry() throws Exception {
    NodeId follower = cluster.otherThan(leader);
    fillFileWithData();
    fillFileWithData();
    long last = status(leader).lastIndex();
    await().atMost(PATIENCE).until(() -> status(follower).appliedIndex() == last);
    cluster.state(follower, GROUP).purgeBehind(0);
    cluster.checkpoint(follower, GROUP);
    await().atMost(PATIENCE).until(() -> cluster.firstKept(follower, GROUP) > 0);
    PurgeableFiles purgeable = cluster.purgeable(follower, GROUP);
    await().atMost(PATIENCE).until(() -> purgeable.count() == 0);

    for (int start = 0; start < 2; start++) {
      cluster.stopNode(follower);
      cluster.startNode(follower);
    }

    assertFollows(follower);
  }

  /** Commits enough external data that the apply thread closes the log file. */
  private void fillFileWithData() throws Exception {
    for (int i = 0; i < 2; i++) {
      ByteBuffer data = ByteBuffer.allocate(RaftSettings.SEGMENT_BYTES_MIN / 2);
      assertThat(
              cluster
                  .node(leader)
                  .submit(GROUP, UTF_8.encode("bulk"), List.of(data))
                  .get(30, TimeUnit.SECONDS))
          .isInstanceOf(SubmissionOutcome.Committed.class);
      long index = status(leader).lastIndex();
      for (NodeId node : cluster.up()) {
        await().atMost(PATIENCE).until(() -> status(node).committedIndex() == index);
      }
    }
  }

  /** Blocks a running follower until the leader has purged the entries that it needs next. */
  private void leaveBehind(NodeId follower) throws Exception {
    Lock intake = intake(follower);
    intake.lock();
    try {
      long inFlightMax = 2L * RatisSettings.OUTSTANDING_APPENDS_MAX;
      purgeLeaderPast(status(follower).lastIndex() + inFlightMax);
    } finally {
      intake.unlock();
    }
  }

  /** Puts entries into the leader's log that no follower receives. */
  private void submitUncommitted(List<NodeId> followers, int count) {
    long before = status(leader).lastIndex();
    followers.forEach(cluster::stopNode);
    for (int i = 0; i < count; i++) {
      var _ = cluster.node(leader).submit(GROUP, UTF_8.encode("uncommitted"));
    }
    assertThat(status(leader).lastIndex()).isEqualTo(before + count);
  }

  private void purgeLeaderPast(long index) throws Exception {
    cluster.state(leader, GROUP).purgeBehind(0);
    // A file holds seven of these entries.
    while (status(leader).lastIndex() < index + 10) {
      cluster.commit(GROUP, leader, "x".repeat(1 << 20));
    }
    cluster.checkpoint(leader, GROUP);
    await().atMost(PATIENCE).until(() -> cluster.firstKept(leader, GROUP) > index);
  }

  private void assertFollows(NodeId follower) throws Exception {
    cluster.commit(GROUP, leader, "last");
    awaitApplied(follower, "last");
    assertThat(cluster.state(follower, GROUP).applied())
        .isEqualTo(cluster.state(leader, GROUP).applied());
    assertThat(cluster.fatals()).isEmpty();
  }

  private void awaitApplied(NodeId node, String command) {
    await().atMost(PATIENCE).until(() -> cluster.state(node, GROUP).applied().contains(command));
  }

  private Lock intake(NodeId node) {
    return ((StateMachineAdapter) cluster.division(node, GROUP).getStateMachine()).appendLock();
  }

  private RaftGroupStatus status(NodeId node) {
    return cluster.node(node).status(GROUP);
  }
}
