package dev.funes.broker.routing;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Retry;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.SharedCall;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Read barriers, which wait until this node has applied everything that was committed before the
 * call. Futures complete on the executor, so dependent work never runs on an apply thread.
 */
public final class ReadBarriers {
  private static final int STALE_AFTER_MILLIS = 1_000;
  private static final int CATCH_UP_MILLIS_MAX = 10_000;

  private final Replica replica;
  private final Executor executor;
  private final SharedCall<ClusterView> shared =
      new SharedCall<>(this::view, Duration.ofMillis(20));

  private volatile boolean hasCaughtUp;

  ReadBarriers(Replica replica, Executor executor) {
    this.replica = replica;
    this.executor = executor;
  }

  /**
   * Returns the current cluster metadata. Fails with a {@link BrokerException} if it cannot be
   * read.
   */
  public CompletableFuture<ClusterView> view() {
    return guarded(
        RaftGroupId.METADATA,
        replica
            .syncedView()
            .thenApply(view -> {
              hasCaughtUp = true;
              return view;
            }));
  }

  /**
   * True if this node's metadata may be only the beginning of the cluster's, so that a list from it
   * would be wrong rather than stale. A node that restarts without a quorum keeps what it had.
   */
  public boolean isCatchingUp() {
    return !hasCaughtUp
        && (replica.view().topics().isEmpty() || replica.metadata().leader() != null);
  }

  /** Like {@link #viewOrStale}, but waits and then fails while the node {@link #isCatchingUp}. */
  public CompletableFuture<ClusterView> viewForListing() {
    return Retry.forMillis(replica.view().members().founded() ? CATCH_UP_MILLIS_MAX : 0)
        .on(executor)
        .idempotent(() -> isCatchingUp() ? view() : viewOrStale());
  }

  /**
   * Like {@link #view}, but concurrent callers share a barrier and the rate is limited. Use it
   * where any client can cause a call, such as to confirm a denial.
   */
  public CompletableFuture<ClusterView> sharedView() {
    return shared.call();
  }

  /**
   * Returns the current cluster metadata, or this node's possibly stale copy if the barrier fails
   * or takes more than a second. For callers that prefer stale data to none, such as clients that
   * are searching for a new leader. After a timeout, the future completes on a JDK thread instead
   * of the executor.
   */
  public CompletableFuture<ClusterView> viewOrStale() {
    return view()
        .completeOnTimeout(replica.view(), STALE_AFTER_MILLIS, TimeUnit.MILLISECONDS)
        .exceptionally(_ -> replica.view());
  }

  /**
   * Waits for a read barrier on a Raft group. Fails with a {@link BrokerException} if this node has
   * no replica of it or the barrier fails.
   */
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
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                new BrokerException(
                    BrokerErrors.unavailable(
                        "raft group "
                            + group
                            + " cannot be read: "
                            + BrokerErrors.unwrap(failure).getMessage()))))
        .thenApplyAsync(result -> result, executor);
  }
}
