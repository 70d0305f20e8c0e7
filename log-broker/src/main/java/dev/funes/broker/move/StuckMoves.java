package dev.funes.broker.move;

import dev.funes.broker.BrokerErrors;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.ReportMoveResponse;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.replication.node.Replica;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defers a move that cannot continue while others wait. It runs on the metadata's leader, because
 * the move's source may have no leader. One thread calls it, and it does not block.
 */
final class StuckMoves {
  static final long CHECK_MILLIS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(StuckMoves.class);

  /** Longer than an election. */
  private static final long STUCK_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final Replica replica;
  private final PartitionMover mover;
  private @Nullable PartitionId watched;
  private CompletableFuture<String> problem = CompletableFuture.completedFuture("");
  private long healthyNanos;

  StuckMoves(Replica replica, PartitionMover mover) {
    this.replica = replica;
    this.mover = mover;
  }

  void check() {
    ClusterView view = replica.view();
    PartitionMove move = view.placement().moves().running();
    if (move == null
        || !view.placement().moves().hasWaiting()
        || !replica.self().equals(replica.leader(RaftGroupId.METADATA))) {
      watched = null;
      return;
    }
    if (!problem.isDone()) {
      return;
    }
    if (!move.partition().equals(watched) || problem.join().isEmpty()) {
      watched = move.partition();
      healthyNanos = System.nanoTime();
    } else if (System.nanoTime() - healthyNanos >= STUCK_NANOS_MAX) {
      defer(view, move, problem.join());
    }
    problem =
        mover
            .report(move)
            .thenApply(ReportMoveResponse::getProblem)
            .exceptionally(failure -> BrokerErrors.from(failure).message());
  }

  /** After a failure, the next check tries again. */
  private void defer(ClusterView view, PartitionMove move, String cause) {
    PartitionId id = move.partition();
    String topic = Objects.requireNonNull(view.topic(id.topicId())).name();
    var _ =
        mover
            .decide(new MoveMetadataCommand.Defer(id, move.attempt()))
            .thenRun(() ->
                LOG.warn(
                    "the move of {}:{} lets the others go first: {}",
                    topic,
                    id.partition(),
                    cause));
  }
}
