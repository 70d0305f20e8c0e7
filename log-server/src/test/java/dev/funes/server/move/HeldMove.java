package dev.funes.server.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.apply.MoveState;
import dev.funes.replication.data.DataGroup;
import dev.funes.server.FunesNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A move that stands at one step, because the leaders of its Raft groups propose nothing. Those
 * must not change until the step is reached.
 */
final class HeldMove {
  enum Step {
    /** The target has the batches, and the source is not sealed. */
    COPYING,
    /** The source is sealed, and the target lacks the end of the copy. */
    SEALED,
    /** The metadata has switched, and the source still has the partition. */
    SWITCHED
  }

  final RaftGroupId to;
  final FunesNode sourceLeader;
  final FunesNode targetLeader;
  private final DataGroup source;
  private final DataGroup target;
  private final Step step;
  private final AtomicBoolean pausing = new AtomicBoolean();
  private final CompletableFuture<Void> paused = new CompletableFuture<>();

  /** Starts a move to the next Raft group, and waits for the step. */
  HeldMove(MovedPartition partition, Step step) {
    this.step = step;
    RaftGroupId from = partition.raftGroup();
    to = partition.nextRaftGroup();
    sourceLeader = partition.leader(from);
    targetLeader = partition.leader(to);
    source = sourceLeader.replica().dataGroup(from);
    target = targetLeader.replica().dataGroup(to);
    // Both listeners run during apply, so the next step cannot have been proposed.
    sourceLeader
        .replica()
        .addPartitionListener(id -> {
          MoveState state = source.moves().of(id);
          if (id.equals(partition.id()) && state != null) {
            reached(state.role() == MoveState.Role.OPEN ? Step.COPYING : Step.SEALED);
          }
        });
    sourceLeader
        .replica()
        .metadata()
        .addListener(view -> {
          PartitionMove move = view.placement().moves().of(partition.id());
          if (move != null && move.phase() == PartitionMove.Phase.SWITCHED) {
            reached(Step.SWITCHED);
          }
        });
    partition.start(to, 0);
    assertThat(paused).succeedsWithin(MovedPartition.WAIT_MAX);
    if (step == Step.COPYING) {
      partition.awaitCopy(to);
    }
  }

  private void reached(Step now) {
    if (now == step && !pausing.getAndSet(true)) {
      source.batcher().pause();
      if (step != Step.COPYING) {
        target.batcher().pause();
      }
      paused.complete(null);
    }
  }

  void resumeSource() {
    source.batcher().resume();
  }

  void resumeTarget() {
    if (step != Step.COPYING) {
      target.batcher().resume();
    }
  }
}
