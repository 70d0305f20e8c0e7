package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.TopicConfigs;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.metadata.PlacementCommand.AddRaftGroup;
import dev.funes.replication.metadata.PlacementCommand.RaftGroupFounded;
import dev.funes.replication.metadata.PlacementCommand.SetRaftGroupTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Added Raft groups and stored partitions in the metadata state and its snapshot. */
class GrowthStateTest {
  private static final List<NodeId> ONE = List.of(new NodeId(1));
  private static final List<NodeId> TWO = List.of(new NodeId(2));
  private static final RaftGroupId THIRD = new RaftGroupId(3);
  private static final Placement PLACEMENT =
      new Placement(
          "test",
          List.of(
              new NodeEndpoint(ONE.getFirst(), "one", 7070, 7080),
              new NodeEndpoint(TWO.getFirst(), "two", 7070, 7080)),
          1,
          2);

  @TempDir Path directory;
  private MetadataState state;
  private int index;

  @BeforeEach
  void createATopicAndUpgrade() throws IOException {
    state = restore();
    apply(new PlacementCommand.Found(PLACEMENT));
    create("old", 3);
    assertThat(placement()).isEqualTo(PLACEMENT);
    apply(new PlacementCommand.SetLevel(5, List.of(ONE.getFirst(), TWO.getFirst())));
    apply(new SetRaftGroupTarget(4, false));
    apply(new AddRaftGroup(THIRD, ONE));
  }

  @Test
  void theFoundersOfARaftGroupNeverChange() throws IOException {
    Placement founding = placement();

    apply(new AddRaftGroup(THIRD, TWO));
    apply(new AddRaftGroup(new RaftGroupId(4), TWO));
    apply(new PlacementCommand.SetReplicas(THIRD, ONE, TWO));
    apply(new RaftGroupFounded(new RaftGroupId(2)));
    assertThat(placement()).isEqualTo(founding);

    apply(new RaftGroupFounded(THIRD));
    apply(new AddRaftGroup(THIRD, TWO));
    assertThat(placement().replicas(THIRD)).isEqualTo(ONE);
    apply(new PlacementCommand.SetReplicas(THIRD, ONE, TWO));
    assertThat(placement().replicas(THIRD)).isEqualTo(TWO);
  }

  @Test
  void nothingIsAddedAfterGrowthIsStopped() throws IOException {
    apply(new SetRaftGroupTarget(0, false));
    apply(new RaftGroupFounded(THIRD));
    apply(new AddRaftGroup(new RaftGroupId(4), TWO));

    assertThat(placement().readyRaftGroupCount()).isEqualTo(3);
    assertThat(placement().dataRaftGroupCount()).isEqualTo(3);
  }

  @Test
  void onlyTheAddedPartitionsOfAHashedTopicUseTheNewRaftGroup() throws IOException {
    apply(new RaftGroupFounded(THIRD));
    assertThat(state.view().isNewer(new PartitionId(1, 3))).isTrue();

    apply(new TopicMetadataCommand.GrowTopic("old", 1, 6, 100));

    assertThat(raftGroups("old")).containsExactly(1, 2, 1, 3, 2, 3);
    assertThat(state.view().isNewer(new PartitionId(1, 3))).isFalse();
  }

  @Test
  void theTopicOfAQueueIsPlacedAndRemovedLikeAnyOther() throws IOException {
    apply(new RaftGroupFounded(THIRD));
    apply(
        new MetadataCommand.ChangeCatalog(
            CatalogChange.NONE.createTopic("jobs", 1, TopicConfigs.DEFAULT_SETTINGS),
            100,
            100,
            10_000));
    assertThat(raftGroups("jobs")).containsExactly(3);

    apply(new MetadataCommand.DeleteTopic("jobs"));

    assertThat(placement().partitions().storedTopicIds()).isEmpty();
    assertThat(state.view().isNewer(new PartitionId(2, 0))).isFalse();
    assertThat(state.view().isNewer(new PartitionId(3, 0))).isTrue();
  }

  @Test
  void theSnapshotKeepsThePartitionsTheModulusAndTheProgress() throws IOException {
    apply(new RaftGroupFounded(THIRD));
    apply(new AddRaftGroup(new RaftGroupId(4), TWO));
    create("new", 4);
    Placement before = placement();

    state.close();
    state = restore();

    assertThat(placement()).isEqualTo(before);
    assertThat(placement().isFounding(new RaftGroupId(4))).isTrue();
    assertThat(raftGroups("old")).containsExactly(1, 2, 1);
    assertThat(raftGroups("new")).containsExactly(3, 2, 1, 3);
  }

  private void create(String name, int partitions) throws IOException {
    apply(new MetadataCommand.CreateTopic(name, partitions, TopicConfigs.DEFAULT_SETTINGS, 100));
  }

  private List<Integer> raftGroups(String topic) {
    return state
        .view()
        .topic(topic)
        .partitions()
        .map(id -> placement().raftGroupOf(id).value())
        .toList();
  }

  private Placement placement() {
    return state.view().placement();
  }

  private void apply(MetadataCommand command) throws IOException {
    state.apply(2, ++index, command.encode());
  }

  private MetadataState restore() throws IOException {
    return MetadataState.restore(
        directory,
        PLACEMENT,
        ReplicaLimits.DEFAULTS,
        InstantSource.fixed(Instant.EPOCH),
        new CatchUp(1L << 30, (_, _) -> {}, () -> new DiskReserve.State(Long.MAX_VALUE, 0, false)));
  }
}
