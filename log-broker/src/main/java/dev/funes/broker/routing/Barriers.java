package dev.funes.broker.routing;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Waits until this node has applied all that was committed before. What hangs on a barrier runs on
 * the executor, because the futures below complete on apply threads.
 */
public final class Barriers {
  private static final int STALE_AFTER_MILLIS = 1_000;

  private final Replica replica;
  private final Executor executor;

  Barriers(Replica replica, Executor executor) {
    this.replica = replica;
    this.executor = executor;
  }

  /** The topics as of now. Fails with a {@link BrokerException} when they cannot be read. */
  public CompletableFuture<ClusterView> view() {
    return guarded(RaftGroupId.METADATA, replica.syncedView());
  }

  /**
   * The topics as of now, or after a second without an answer as this node knew them: for those who
   * would rather have an old answer than none, such as clients that look for a new leader.
   */
  public CompletableFuture<ClusterView> viewOrStale() {
    return view()
        .completeOnTimeout(replica.view(), STALE_AFTER_MILLIS, TimeUnit.MILLISECONDS)
        .exceptionally(_ -> replica.view());
  }

  /** Fails with a {@link BrokerException} when the raft group cannot tell. */
  public CompletableFuture<Void> read(RaftGroupId group) {
    if (group.isMetadata()) {
      return view().thenApply(_ -> null);
    }
    DataGroup data = replica.dataGroup(group);
    return guarded(
        group,
        data == null
            ? CompletableFuture.failedFuture(
                new IllegalStateException("it has no replica on this node"))
            : data.readBarrier());
  }

  private <T> CompletableFuture<T> guarded(RaftGroupId group, CompletableFuture<T> barrier) {
    return barrier
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    new BrokerException(
                        Errors.unavailable(
                            "raft group "
                                + group
                                + " cannot be read: "
                                + Errors.unwrap(failure).getMessage()))))
        .thenApplyAsync(result -> result, executor);
  }
}
