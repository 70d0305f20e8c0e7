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
    // An election would remove the injected fault, so a short pause of the JVM must not cause one.
    trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS, 1_500);
    topic = trio.createTopic("events", 1, TestCommands.SMALL);
    group = trio.raftGroupOf(topic, 0);
    leader = trio.replica(trio.ids().getFirst()).placement().preferredLeader(group);
    follower = trio.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    await().atMost(PATIENCE).until(() -> trio.raft(leader).isLeaderReady(group));
    append();
    trio.awaitEqualReplicas();
  }

  @AfterEach
  void stop() {
    trio.close();
  }

  @Test
  void followerThatRejectsEntriesRestartsAndRestoresTheQuorum() throws Exception {
    Faults.rejectEntries(trio.raft(follower), group);
    append();

    await().atMost(PATIENCE).until(() -> trio.replica(follower).stalls(group).own() != null);
    assertThat(trio.replica(follower).stalls(group).own()).contains("gap between start index");
    await().atMost(PATIENCE).until(() -> stalledForLeader());
    awaitRecovery();

    trio.stop(third());
    append();
    assertThat(trio.data(follower).resolve("set-aside")).doesNotExist();
  }

  @Test
  void leaderThatStoppedSendingStartsAgain() {
    Faults.stopSending(trio.raft(leader), group, follower);
    append();

    await().atMost(PATIENCE).until(() -> stalledForLeader());
    assertThat(trio.replica(leader).stalls(group).followers()).containsOnlyKeys(follower);
    awaitRecovery();
  }

  @Test
  void replicaThatIsReplacedKeepsItsOldFilesAside() throws Exception {
    Faults.rejectEntries(trio.raft(follower), group);
    append();

    trio.recovery(follower).restart(group, true, "test");

    await().atMost(PATIENCE).until(() -> trio.replica(follower).isHere(group));
    awaitRecovery();
    assertThat(trio.data(follower).resolve("set-aside")).isNotEmptyDirectory();
  }

  @Test
  void nodeExitsOnlyWhenEveryRaftGroupKeepsItsQuorum() {
    NodeId third = third();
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
        .until(
            () ->
                trio.replicas().values().stream()
                    .allMatch(replica -> replica.stalls(group).equals(Stalls.NONE)));
    append();
    trio.awaitEqualReplicas();
    assertThat(trio.fatal).isEmpty();
  }

  private boolean stalledForLeader() {
    return trio.replica(leader).stalls(group).followers().containsKey(follower);
  }

  private NodeId third() {
    return trio.ids().stream()
        .filter(id -> !id.equals(leader) && !id.equals(follower))
        .findFirst()
        .orElseThrow();
  }

  private void append() {
    trio.append(topic, 0, TestCommands.batch("value"));
  }
}
