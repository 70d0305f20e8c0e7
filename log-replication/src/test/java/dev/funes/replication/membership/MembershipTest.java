package dev.funes.replication.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.ReplicaMarks;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.metadata.PlacementOutcome;
import dev.funes.replication.node.Replica;
import dev.funes.replication.node.ReplicaLoad;
import dev.funes.replication.node.ReplicaTrio;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes the voters of Raft groups while records are written. */
@Timeout(300)
@Tag("slow")
class MembershipTest {

  private static final RaftGroupId FIRST = new RaftGroupId(1);
  private static final RaftGroupId SECOND = new RaftGroupId(2);

  @TempDir private Path directory;

  @Test
  void fromThreeNodesToFiveAndBack() throws Exception {
    Map<Integer, Map<Long, String>> acknowledged = new ConcurrentHashMap<>();
    try (ReplicaTrio trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      try (ReplicaLoad load = new ReplicaLoad(trio, topic, acknowledged)) {
        load.awaitAcknowledged(100);

        for (int id : List.of(4, 5)) {
          trio.start(new NodeId(id));
          change(trio, metadata -> metadata.addNode(trio.endpoint(id)));
          awaitVoters(trio, RaftGroupId.METADATA);
          load.awaitMore(100);
        }

        move(trio, FIRST, 1, 4, 5);
        load.awaitMore(100);
        move(trio, SECOND, 4, 5, 3);
        load.awaitMore(100);
        assertThat(trio.replica(new NodeId(2)).dataGroups()).isEmpty();
        assertThat(Files.exists(trio.data(new NodeId(2)).resolve("groups/1"))).isFalse();

        move(trio, FIRST, 1, 2, 3);
        move(trio, SECOND, 2, 3, 1);
        load.awaitMore(100);
        for (int id : List.of(4, 5)) {
          change(trio, metadata -> metadata.removeNode(new NodeId(id)));
          awaitVoters(trio, RaftGroupId.METADATA);
          trio.stop(new NodeId(id));
        }
        load.awaitMore(100);
      }
      trio.fatal.removeIf(message ->
          message.matches("node [45]: this node is not a voter of the metadata raft group.*"));
      trio.awaitEqualReplicas();
      ReplicaLoad.assertHolds(trio, topic, acknowledged);
    }
  }

  /**
   * This holds even if Ratis has already stopped the group, as it does after a rejected election.
   */
  @Test
  void partitionListenersAreNotifiedOfARemovedReplica() throws Exception {
    try (ReplicaTrio trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      trio.start(new NodeId(4));
      change(trio, metadata -> metadata.addNode(trio.endpoint(4)));
      awaitVoters(trio, RaftGroupId.METADATA);
      Replica leaving = trio.replica(new NodeId(2));
      PartitionId partition =
          IntStream.range(0, 4)
              .mapToObj(topic::partition)
              .filter(each -> leaving.placement().raftGroupOf(each).equals(FIRST))
              .findFirst()
              .orElseThrow();
      await().atMost(ReplicaTrio.PATIENCE).until(() -> leaving.log(partition) != null);
      PartitionLog log = Objects.requireNonNull(leaving.log(partition));
      Set<PartitionId> gone = ConcurrentHashMap.newKeySet();
      leaving.addPartitionListener(each -> {
        if (!leaving.isHere(FIRST)) {
          gone.add(each);
        }
      });
      trio.heldBack = leaving.self();

      List<NodeId> next = Stream.of(1, 3, 4).map(NodeId::new).toList();
      change(
          trio,
          metadata ->
              metadata.setReplicas(FIRST, metadata.view().placement().replicas(FIRST), next));
      await().atMost(ReplicaTrio.PATIENCE).until(log::isClosed);
      assertThat(leaving.isHere(FIRST)).isTrue();
      trio.heldBack = null;

      await().atMost(ReplicaTrio.PATIENCE).until(() -> gone.contains(partition));
    }
  }

  /**
   * No placement driver runs here, so the Raft group stays in its founding state. The late node is
   * configured with more Raft groups than the cluster was founded with.
   */
  @Test
  void anAddedRaftGroupIsFoundedOnceWhateverHappensToItsFounders() throws Exception {
    RaftGroupId added = new RaftGroupId(3);
    NodeId late = new NodeId(3);
    try (ReplicaTrio trio = ReplicaTrio.withLateFounder(directory)) {
      change(trio, metadata -> metadata.setFeatureLevel(FeatureLevel.SUPPORTED, trio.ids()));
      change(trio, metadata -> metadata.setRaftGroupTarget(3, false));
      trio.start(late, 3);
      Path raftLog = trio.raft(late).directory(added).path();
      await().atMost(ReplicaTrio.PATIENCE).until(() -> Files.notExists(raftLog));
      assertThat(trio.replica(late).isHere(added)).isFalse();
      trio.stop(late);
      trio.onAny(replica -> {
        replica.metadata().addRaftGroup(added, trio.ids()).join();
        return replica.isHere(added) ? replica.leader(added) : null;
      });
      trio.start(late, 3);
      await().atMost(ReplicaTrio.PATIENCE).until(() -> trio.replica(late).isHere(added));
      ReplicaMarks marks = new ReplicaMarks(trio.replica(late).raftDirectory(), "trio");
      assertThat(marks.hasJoined(added)).isFalse();

      // A founder that has lost its votes must not found again.
      trio.stop(late);
      DirectoryOperations.deleteTree(raftLog);
      trio.start(late, 3);
      await().atMost(ReplicaTrio.PATIENCE).until(() -> marks.hasJoined(added));
      awaitVoters(trio, added);

      change(trio, metadata -> metadata.raftGroupFounded(added));
      Topic topic = trio.createTopic("orders", 3, TestCommands.SMALL);
      Map<Integer, Map<Long, String>> acknowledged = new ConcurrentHashMap<>();
      try (ReplicaLoad load = new ReplicaLoad(trio, topic, acknowledged)) {
        load.awaitAcknowledged(30);
      }
      trio.awaitEqualReplicas();
      List<PartitionId> placed = trio.replica(late).view().partitionsOf(added).toList();
      assertThat(placed).hasSize(1);

      // An outdated view may choose another Raft group, which must not create the partition.
      Command.Append misplaced =
          new Command.Append(placed.getFirst(), TestCommands.batch("a"), Command.Append.ANY_OFFSET);
      Outcome outcome =
          trio.onAny(replica -> {
            Outcome answer = replica.dataGroup(FIRST).append(misplaced, false).join();
            return answer instanceof Outcome.NotLeader ? null : answer;
          });
      assertThat(outcome).isInstanceOf(Outcome.Busy.class);

      // After a power loss, no metadata snapshot may know the Raft group yet.
      trio.ids().forEach(trio::stop);
      for (NodeId id : trio.ids()) {
        Files.delete(trio.data(id).resolve("groups/0/metadata"));
        trio.start(id, id.equals(late) ? 3 : 2);
      }
      await()
          .atMost(ReplicaTrio.PATIENCE)
          .until(
              () -> trio.replicas().values().stream().allMatch(each -> each.partitionCount() == 3));
      trio.awaitEqualReplicas();
      ReplicaLoad.assertHolds(trio, topic, acknowledged);
      assertThat(trio.data(new NodeId(1)).resolve("set-aside")).doesNotExist();
    }
  }

  private static void move(ReplicaTrio trio, RaftGroupId group, int... nodes) {
    List<NodeId> next = Arrays.stream(nodes).mapToObj(NodeId::new).toList();
    change(
        trio,
        metadata -> metadata.setReplicas(group, metadata.view().placement().replicas(group), next));
    awaitVoters(trio, group);
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .untilAsserted(() -> {
          for (Replica replica : trio.replicas().values()) {
            assertThat(replica.dataGroup(group) != null)
                .as("raft group %s is on node %s", group, replica.self())
                .isEqualTo(next.contains(replica.self()));
          }
        });
  }

  private static void change(
      ReplicaTrio trio, Function<MetadataGroup, CompletableFuture<PlacementOutcome>> change) {
    PlacementOutcome outcome =
        trio.onAny(replica -> {
          PlacementOutcome answer = change.apply(replica.metadata()).join();
          return answer instanceof PlacementOutcome.Done
                  || answer instanceof PlacementOutcome.Invalid
              ? answer
              : null;
        });
    assertThat(outcome).isEqualTo(new PlacementOutcome.Done());
  }

  static void awaitVoters(ReplicaTrio trio, RaftGroupId group) {
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .until(() -> {
          for (Replica replica : trio.replicas().values()) {
            if (replica.self().equals(replica.leader(group))) {
              VoterMovement now = replica.voters().movement(group);
              return now.settled()
                  && now.doing().isEmpty()
                  && Set.copyOf(now.voters())
                      .equals(Set.copyOf(replica.placement().replicas(group)));
            }
          }
          return false;
        });
  }
}
