package dev.funes.replication.stall;

import static dev.funes.replication.node.ReplicaTrio.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.raft.node.Faults;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.node.ReplicaTrio;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real replicas that are stalled are found, and recover with everything that was acknowledged. */
@Tag("slow")
@Timeout(240)
class StallRecoveryTest {

  @TempDir private Path directory;
  private ReplicaTrio trio;
  private Topic topic;
  private RaftGroupId group;
  private NodeId leader;
  private NodeId follower;

  @BeforeEach
  void start() throws IOException {
    // A new leader would remove the injected fault, so a short pause of the JVM must not cause an
    // election.
    trio =
        new ReplicaTrio(
            directory,
            ReplicaLimits.DEFAULTS,
            2,
            raft -> raft.withElectionMillis(1_500, 3_000).withBalanceMillis(0));
    topic = trio.createTopic("events", 2, TestCommands.SMALL);
    append();
    trio.awaitEqualReplicas();
    group = trio.raftGroupOf(topic, 0);
    leader = leader(group);
    follower = otherThan(leader, leader(trio.raftGroupOf(topic, 1)));
  }

  @AfterEach
  void stop() {
    trio.close();
  }

  /** Recovery starts after 20 s, so both faults run together, each in its own Raft group. */
  @Test
  void followerThatRejectsEntriesAndLeaderThatStoppedSendingBothRestart() throws Exception {
    RaftGroupId unsent = trio.raftGroupOf(topic, 1);
    NodeId sender = leader(unsent);
    Faults.rejectEntries(trio.raft(follower), group);
    Faults.stopSending(trio.raft(sender), unsent, follower);
    append();

    await().atMost(PATIENCE).until(() -> trio.replica(follower).stalls(group).own() != null);
    assertThat(trio.replica(follower).stalls(group).own()).contains("gap between start index");
    await().atMost(PATIENCE).until(() -> stalledFollowers(leader, group).contains(follower));
    await().atMost(PATIENCE).until(() -> stalledFollowers(sender, unsent).contains(follower));
    assertThat(stalledFollowers(sender, unsent)).containsOnly(follower);

    awaitRecovery();
    trio.stop(otherThan(leader, follower));
    append();
    assertThat(trio.data(follower).resolve("set-aside")).doesNotExist();
  }

  @Test
  void replacedReplicaIsQuarantined() throws Exception {
    Faults.rejectEntries(trio.raft(follower), group);
    append();

    trio.recovery(follower).restart(group, true, "test");

    await().atMost(PATIENCE).until(() -> trio.replica(follower).isHere(group));
    awaitRecovery();
    assertThat(trio.data(follower).resolve("set-aside")).isNotEmptyDirectory();
  }

  @Test
  void nodeExitsOnlyWhenEveryRaftGroupKeepsItsQuorum() {
    NodeId third = otherThan(leader, follower);
    trio.stop(third);
    assertThat(trio.recovery(follower).exitIfSafe(group, "test")).isFalse();
    assertThat(trio.fatal).isEmpty();

    trio.start(third);

    await().atMost(PATIENCE).until(() -> trio.recovery(follower).exitIfSafe(group, "test"));
    assertThat(trio.fatal)
        .containsExactly(
            "node %s: its replica of raft group %s is stalled: test".formatted(follower, group));
    trio.fatal.clear();
  }

  private void awaitRecovery() {
    await()
        .atMost(PATIENCE)
        .until(() ->
            trio.replicas().values().stream()
                .flatMap(
                    replica -> replica.placement().dataRaftGroups().stream().map(replica::stalls))
                .allMatch(ReplicaStalls.NONE::equals));
    append();
    trio.awaitEqualReplicas();
    assertThat(trio.fatal).isEmpty();
  }

  private Set<NodeId> stalledFollowers(NodeId node, RaftGroupId id) {
    return trio.replica(node).stalls(id).followers().keySet();
  }

  private NodeId leader(RaftGroupId id) {
    return trio.onAny(replica -> replica.status(id).leaderReady() ? replica.self() : null);
  }

  private NodeId otherThan(NodeId one, NodeId other) {
    return trio.ids().stream()
        .filter(id -> !id.equals(one) && !id.equals(other))
        .findFirst()
        .orElseThrow();
  }

  private void append() {
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      trio.append(topic, partition, TestCommands.batch("value"));
    }
  }
}
