package dev.funes.broker.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.BrokerException;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.state.RowRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeferredMoveTest {
  private static final PartitionId OTHER = SimulatedCluster.PARTITIONS.get(0);
  private static final PartitionId TIERED = SimulatedCluster.PARTITIONS.get(1);
  private static final RowRange TIER = new PartitionRows(TIERED, List.of()).tier();

  @AutoClose private SimulatedCluster cluster;
  @AutoClose private SimulatedGroup reference;
  private SimulatedNode node;
  private SimulatedWrites writes;

  @BeforeEach
  void writeUntilASegmentIsTiered(@TempDir Path directory) throws Exception {
    var random = new Random(1);
    cluster = new SimulatedCluster(directory, random);
    reference =
        new SimulatedGroup(new RaftGroupId(1), directory.resolve("reference"), cluster::now);
    var queue = new CatalogKey(CatalogKind.QUEUE, "jobs");
    cluster.catalog =
        cluster.catalog.with(new CatalogEntry(queue, 1, 1, 1, false, List.of(), new byte[0]));
    node = new SimulatedNode(cluster, 0);
    writes = new SimulatedWrites(cluster, reference, TIERED, random);
    while (cluster.owner(TIERED).rows(TIER).isEmpty()) {
      writes.writeOne();
    }
  }

  @Test
  void theTargetForgetsTieredObjectsUntilTheMoveResumes() throws Exception {
    RaftGroupId to =
        cluster.placement().dataRaftGroups().stream()
            .filter(id -> !id.equals(cluster.placement().raftGroupOf(TIERED)))
            .filter(id -> !id.equals(cluster.placement().raftGroupOf(OTHER)))
            .findFirst()
            .orElseThrow();
    SimulatedGroup source = cluster.owner(TIERED);
    SimulatedGroup target = cluster.group(to);
    cluster.metadata.apply(
        new MoveMetadataCommand.Start(
            List.of(
                new MoveMetadataCommand.Destination(TIERED, to),
                new MoveMetadataCommand.Destination(OTHER, to)),
            0));
    cluster.meanwhile =
        () -> {
          PartitionMove move = cluster.placement().moves().running();
          if (move.partition().equals(TIERED) && !target.rows(TIER).isEmpty()) {
            cluster.metadata.apply(new MoveMetadataCommand.Defer(TIERED, move.attempt()));
          }
        };
    assertThatThrownBy(this::attempt).isInstanceOf(BrokerException.class);
    cluster.meanwhile = () -> {};
    assertThat(target.rows(TIER)).isNotEmpty();

    end();

    assertThat(target.rows(TIER)).isEmpty();
    assertThat(source.accepts(TIERED)).isTrue();
    writes.assertEqualsReference();

    for (int move = 0; move < 2; move++) {
      attempt();
      end();
    }

    assertThat(cluster.owner(TIERED)).isSameAs(target);
    writes.assertEqualsReference();
    writes.assertOnlyInItsRaftGroup();
  }

  private void attempt() throws InterruptedException {
    ClusterView view = node.syncedView();
    PartitionMove move = view.placement().moves().running();
    MoveNode.Group source = node.group(move.from());
    var progress = new MoveProgress(move.partition(), _ -> {});
    var _ = new MoveAttempt(node, view, move, source, source.leadership(), progress).run();
  }

  private void end() {
    node.learnMetadata();
    assertThat(new MoveEndings(node).run()).isTrue();
  }
}
