package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.AppliedIndexes;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.ReplicaBehindException;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Checks how many committed entries another replica has yet to apply, which Raft does not report to
 * the leader. A new leader serves no requests until it has applied its backlog, and that can take
 * many seconds after catching up. Thread-safe.
 */
final class ApplyBacklogs {

  /** A backlog of this size is applied in a fraction of a second. */
  static final long ENTRIES_MAX = 256;

  private volatile @Nullable AppliedIndexes others;

  /** Sets the source of applied indexes. Until then, every backlog counts as short. */
  void ask(AppliedIndexes indexes) {
    others = indexes;
  }

  /**
   * Fails with {@link ReplicaBehindException} if the replica's backlog is too long, and with {@link
   * RaftUnavailableException} if it does not respond.
   *
   * @param committedIndex the leader's commit index
   */
  CompletableFuture<Void> requireShort(NodeId node, RaftGroupId id, long committedIndex) {
    AppliedIndexes indexes = others;
    if (indexes == null) {
      return CompletableFuture.completedFuture(null);
    }
    return ask(indexes, node, id)
        .handle((applied, failure) -> {
          if (failure != null) {
            throw new CompletionException(
                new RaftUnavailableException(
                    "raft group %s: node %s did not report its applied index".formatted(id, node),
                    SubmissionOutcomes.unwrapped(failure)));
          }
          if (committedIndex - applied > ENTRIES_MAX) {
            throw new CompletionException(
                new ReplicaBehindException(
                    "raft group %s: node %s has yet to apply %d entries"
                        .formatted(id, node, committedIndex - applied)));
          }
          return null;
        });
  }

  private static CompletableFuture<Long> ask(AppliedIndexes indexes, NodeId node, RaftGroupId id) {
    try {
      return indexes.ask(node, id);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
