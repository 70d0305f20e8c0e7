package dev.funes.replication.node;

import static dev.funes.replication.node.ReplicaLoad.assertHolds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.metadata.TopicOutcome;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the write path and restarts with three replicas in one JVM. */
@Tag("cluster")
class ReplicaTest {

  @TempDir Path directory;

  @Test
  void whatOneNodeAppendsAllNodesRead() throws Exception {
    try (ReplicaTrio trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);

      for (int partition = 0; partition < 4; partition++) {
        assertThat(trio.append(topic, partition, TestCommands.batch("a", "b")))
            .isEqualTo(new Appended(0, false));
        assertThat(trio.append(topic, partition, TestCommands.batch("c")))
            .isEqualTo(new Appended(2, false));
      }

      for (Replica replica : trio.replicas().values()) {
        for (int partition = 0; partition < 4; partition++) {
          PartitionId id = topic.partition(partition);
          await()
              .atMost(ReplicaTrio.PATIENCE)
              .untilAsserted(() ->
                  assertThat(ReplicaLoad.values(replica.log(id))).containsExactly("a", "b", "c"));
        }
      }
    }
  }

  @Test
  void topicsAreCreatedAlteredAndDeletedOnEveryNode() throws Exception {
    ReplicaLimits limits = ReplicaLimits.DEFAULTS.withExpiry(200, 1_000_000);
    try (ReplicaTrio trio = new ReplicaTrio(directory, limits)) {
      Topic topic = trio.createTopic("orders", 2, TestCommands.SMALL);
      PartitionId id = topic.partition(0);
      trio.append(topic, 0, TestCommands.batch("a"));
      awaitOnEvery(
          trio, replica -> replica.log(id) != null && replica.log(topic.partition(1)) != null);

      LogSettings altered = new LogSettings(LogSettings.SEGMENT_BYTES_MIN, 2_000, 1_000, -1);
      assertThat(topicOutcome(trio, each -> each.metadata().alterTopic("orders", altered)))
          .isEqualTo(new TopicOutcome.Altered(new Topic("orders", topic.topicId(), 2, altered)));
      awaitOnEvery(
          trio,
          replica -> {
            PartitionLog log = replica.log(id);
            return log != null && log.settings().equals(altered.cappedByRetention());
          });

      // Its record was written with time 0 and is long past retention.
      awaitOnEvery(
          trio,
          replica -> {
            PartitionLog log = replica.log(id);
            return log != null && log.logStartOffset() == 1;
          });

      String consumerGroup = "shipping";
      GroupOffset offset = new GroupOffset(id.topicId(), 0, new CommittedOffset(1, -1, "", 0));
      Outcome committed =
          trio.onAny(each ->
              each.consumerGroups().commitOffsets(consumerGroup, "", 0, List.of(offset)).join()
                      instanceof Outcome.Applied done
                  ? done
                  : null);
      assertThat(committed).isEqualTo(new Outcome.Done());
      assertThat(topicOutcome(trio, each -> each.metadata().deleteTopic("orders")))
          .isInstanceOf(TopicOutcome.Deleted.class);
      awaitOnEvery(trio, replica -> replica.log(id) == null && replica.view().topics().isEmpty());
      awaitOnEvery(trio, replica -> storedOffsets(replica, consumerGroup).isEmpty());

      Topic again = trio.createTopic("orders", 2, TestCommands.SMALL);
      assertThat(again.topicId()).isGreaterThan(topic.topicId());
      assertThat(trio.append(again, 0, TestCommands.batch("new")))
          .isEqualTo(new Appended(0, false));
    }
  }

  @Test
  @Tag("slow")
  void acknowledgedRecordsSurviveNodeRestarts() throws Exception {
    ReplicaLimits limits = ReplicaLimits.DEFAULTS.withCheckpoints(200_000, 2_000);
    Map<Integer, Map<Long, String>> acknowledged = new ConcurrentHashMap<>();
    Map<String, String> before;
    try (ReplicaTrio trio = new ReplicaTrio(directory, limits)) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      try (ReplicaLoad load = new ReplicaLoad(trio, topic, acknowledged)) {
        load.awaitAcknowledged(200);
        NodeId victim = leaderOf(trio, topic);
        trio.stop(victim);
        load.awaitMore(200);
        trio.start(victim);
        load.awaitMore(200);
      }
      before = trio.awaitEqualReplicas();
      assertHolds(trio, topic, acknowledged);

      trio.ids().forEach(trio::stop);
      trio.ids().forEach(trio::start);

      assertThat(trio.awaitEqualReplicas()).isEqualTo(before);
      assertHolds(trio, topic, acknowledged);
      assertThat(trio.append(topic, 0, TestCommands.batch("after"))).isInstanceOf(Appended.class);
    }
  }

  private static NodeId leaderOf(ReplicaTrio trio, Topic topic) {
    RaftGroupId group = trio.raftGroupOf(topic, 0);
    return trio.onAny(replica -> {
      DataGroup own = replica.dataGroup(group);
      return own != null && own.leads() ? replica.self() : null;
    });
  }

  private static TopicOutcome topicOutcome(
      ReplicaTrio trio, Function<Replica, CompletableFuture<TopicOutcome>> change) {
    return trio.onAny(replica -> {
      TopicOutcome outcome = change.apply(replica).join();
      return outcome instanceof TopicOutcome.NotLeader ? null : outcome;
    });
  }

  private static List<GroupOffset> storedOffsets(Replica replica, String consumerGroup) {
    List<GroupOffset> found = new ArrayList<>();
    for (DataGroup group : replica.dataGroups()) {
      found.addAll(group.state().offsets(consumerGroup));
    }
    return found;
  }

  private static void awaitOnEvery(ReplicaTrio trio, Predicate<Replica> condition) {
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .until(() -> trio.replicas().values().stream().allMatch(condition));
  }
}
