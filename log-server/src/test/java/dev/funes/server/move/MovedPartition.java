package dev.funes.server.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.replication.metadata.PlacementOutcome;
import dev.funes.server.FunesNode;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Moves one partition of a cluster in this process, through the metadata of its nodes. */
record MovedPartition(Supplier<List<FunesNode>> nodes, PartitionId id) {
  static final Duration WAIT_MAX = Duration.ofSeconds(90);

  static MovedPartition of(FunesCluster cluster, String topic, int partition) {
    return of(cluster::nodes, topic, partition);
  }

  static MovedPartition of(Supplier<List<FunesNode>> nodes, String topic, int partition) {
    return new MovedPartition(
        nodes,
        nodes.get().getFirst().replica().syncedView().join().topic(topic).partition(partition));
  }

  Placement placement() {
    return nodes.get().stream()
        .map(node -> node.replica().view())
        .max(Comparator.comparingLong(ClusterView::version))
        .orElseThrow()
        .placement();
  }

  RaftGroupId raftGroup() {
    return placement().raftGroupOf(id);
  }

  RaftGroupId nextRaftGroup() {
    return new RaftGroupId(raftGroup().value() % placement().dataRaftGroupCount() + 1);
  }

  /** Moves it to the next Raft group, and waits until the source has deleted it. */
  void move() {
    move(nextRaftGroup());
  }

  void move(RaftGroupId to) {
    start(to, 0);
    awaitEnd();
    assertThat(raftGroup()).isEqualTo(to);
  }

  void start(RaftGroupId to, long bytesPerSecond) {
    decide(
        new MoveMetadataCommand.Start(
            List.of(new MoveMetadataCommand.Destination(id, to)), bytesPerSecond));
  }

  void cancel() {
    decide(new MoveMetadataCommand.Cancel(List.of(id)));
  }

  void awaitEnd() {
    await()
        .atMost(WAIT_MAX)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> placement().moves().of(id) == null);
  }

  /** Waits until the leader of the target has some batches. */
  void awaitCopy(RaftGroupId to) {
    await().atMost(WAIT_MAX).pollInterval(Duration.ofMillis(10)).until(() -> copiedOffset(to) > 0);
  }

  long copiedOffset(RaftGroupId to) {
    var copy = leader(to).replica().dataGroup(to).groupState().partitions().copy(id);
    return copy == null ? -1 : copy.log().endOffset();
  }

  FunesNode leader(RaftGroupId group) {
    return await()
        .atMost(WAIT_MAX)
        .pollDelay(Duration.ZERO)
        .until(
            () ->
                nodes.get().stream()
                    .filter(node ->
                        node.replica().dataGroup(group) != null
                            && node.replica().dataGroup(group).leads())
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** The log on the leader of the partition's Raft group. */
  PartitionLog log() {
    return leader(raftGroup()).replica().dataGroup(raftGroup()).log(id);
  }

  private void decide(MoveMetadataCommand command) {
    await()
        .atMost(WAIT_MAX)
        .pollDelay(Duration.ZERO)
        .until(() ->
            nodes.get().stream()
                .anyMatch(node ->
                    node.replica().metadata().changeMoves(command).join()
                        instanceof PlacementOutcome.Done));
  }
}
