package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionMove.Phase;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.LogSettings;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.metadata.MoveMetadataCommand.BeginAttempt;
import dev.funes.replication.metadata.MoveMetadataCommand.Cancel;
import dev.funes.replication.metadata.MoveMetadataCommand.Destination;
import dev.funes.replication.metadata.MoveMetadataCommand.Finish;
import dev.funes.replication.metadata.MoveMetadataCommand.Start;
import dev.funes.replication.metadata.MoveMetadataCommand.Switch;
import dev.funes.replication.metadata.PlacementOutcome.Done;
import dev.funes.replication.metadata.PlacementOutcome.Invalid;
import dev.funes.replication.security.ProducerOwners;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The decisions of the metadata Raft group about moves. */
class PartitionMovesTest {
  private static final PartitionId FIRST = new PartitionId(1, 0);
  private static final PartitionId SECOND = new PartitionId(1, 1);
  private static final RaftGroupId TARGET = new RaftGroupId(3);

  /** Its topic is hashed, as one from before feature level 5 is. */
  private ClusterView view =
      ClusterView.empty(
          Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "localhost", 1, 2, ""))));

  @BeforeEach
  void createTopic() {
    view =
        TopicApplier.after(
            view,
            TopicApplier.decide(
                view, new MetadataCommand.CreateTopic("orders", 2, LogSettings.DEFAULTS, 10)));
    view = view.with(view.placement(), view.members().withFounded()).withFeatureLevel(12);
  }

  @Test
  void onlyTheLatestAttemptSwitchesAndOnlyItsPartition() {
    start(FIRST, SECOND);
    long first = begin(FIRST);
    long second = begin(FIRST);

    assertThat(apply(new Switch(FIRST, first))).isInstanceOf(Invalid.class);
    assertThat(apply(new Finish(FIRST, second))).isInstanceOf(Invalid.class);
    assertThat(apply(new Switch(FIRST, second))).isEqualTo(new Done());

    assertThat(view.placement().raftGroupOf(FIRST)).isEqualTo(TARGET);
    assertThat(view.placement().raftGroupOf(SECOND)).isEqualTo(new RaftGroupId(2));
    assertThat(moves().epoch(1)).isEqualTo(1);
    assertThat(moves().running().partition()).isEqualTo(SECOND);
    assertThat(apply(new BeginAttempt(FIRST, second, view.version() + 1)))
        .isInstanceOf(Invalid.class);
    apply(new Cancel(List.of()));
    assertThat(moves().all()).extracting(PartitionMove::phase).containsExactly(Phase.SWITCHED);
    apply(new Finish(FIRST, second));
    apply(new Start(List.of(new Destination(FIRST, new RaftGroupId(1))), 0));
    assertThat(moves().of(FIRST).attempt()).isGreaterThan(second);
  }

  @Test
  void aDeferredMoveRunsLastAndItsAttemptCannotSwitch() {
    start(FIRST, SECOND);
    long attempt = begin(FIRST);

    assertThat(apply(new MoveMetadataCommand.Defer(FIRST, attempt))).isEqualTo(new Done());

    assertThat(apply(new Switch(FIRST, attempt))).isInstanceOf(Invalid.class);
    assertThat(moves().running().partition()).isEqualTo(SECOND);
    assertThat(moves().deferred()).containsExactly(moves().of(FIRST));
    apply(new Switch(SECOND, begin(SECOND)));
    assertThat(moves().running().partition()).isEqualTo(FIRST);
  }

  @Test
  void aCancelledMoveCannotSwitch() {
    start(FIRST);
    long attempt = begin(FIRST);

    apply(new Cancel(List.of(FIRST)));

    assertThat(apply(new Switch(FIRST, attempt))).isInstanceOf(Invalid.class);
    assertThat(start(FIRST))
        .isEqualTo(
            new Invalid("partition", "the move of orders:0 to Raft group 3 has not finished"));
    assertThat(apply(new Finish(FIRST, attempt))).isEqualTo(new Done());
    assertThat(moves()).isEqualTo(PartitionMoves.NONE);
  }

  @Test
  void anInvalidMoveAddsNoneOfTheOthers() {
    assertThat(start(FIRST, new PartitionId(1, 2))).isInstanceOf(Invalid.class);
    assertThat(apply(new Start(List.of(new Destination(FIRST, new RaftGroupId(4))), 0)))
        .isEqualTo(new Invalid("to_raft_group", "to_raft_group must be 1 to 3, was 4"));
    assertThat(apply(new Start(List.of(new Destination(FIRST, new RaftGroupId(1))), 0)))
        .isEqualTo(new Done());
    assertThat(moves()).isEqualTo(PartitionMoves.NONE);
  }

  @Test
  void aSnapshotKeepsTheMovesAndADeletedTopicHasNone() {
    start(FIRST, SECOND);
    apply(new Switch(FIRST, begin(FIRST)));

    var snapshot =
        new MetadataSnapshot(
            new TermIndexed(1, 9),
            0,
            view.version(),
            1,
            0,
            view.topics(),
            view.placement(),
            view.members(),
            view.featureLevel(),
            view.security(),
            new ProducerOwners(),
            Catalog.EMPTY);

    assertThat(MetadataSnapshot.decode(snapshot.encode()).placement()).isEqualTo(view.placement());
    assertThat(Phase.values())
        .extracting(Enum::name)
        .containsExactly("WAITING", "COPYING", "SWITCHED", "CANCELLED");
    assertThat(view.without(view.topic(1)).placement().moves()).isEqualTo(PartitionMoves.NONE);
  }

  private PlacementOutcome start(PartitionId... partitions) {
    return apply(
        new Start(Stream.of(partitions).map(id -> new Destination(id, TARGET)).toList(), 1_000));
  }

  private long begin(PartitionId id) {
    long next = view.version() + 1;
    assertThat(apply(new BeginAttempt(id, moves().of(id).attempt(), next))).isEqualTo(new Done());
    return next;
  }

  private PartitionMoves moves() {
    return view.placement().moves();
  }

  private PlacementOutcome apply(MoveMetadataCommand command) {
    PlacementApplier.Result result =
        MoveDecisions.apply(view, MoveMetadataCommand.decode(command.encode()));
    view = result.view();
    return result.outcome();
  }
}
