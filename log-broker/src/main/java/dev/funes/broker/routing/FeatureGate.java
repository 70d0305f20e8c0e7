package dev.funes.broker.routing;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.FeatureLevel;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/** Rejects operations that need a higher {@link FeatureLevel} than the cluster has. Thread-safe. */
public final class FeatureGate {
  private static final long RETRY_MILLIS = 100;

  private final Replica replica;
  private final ReadBarriers barriers;
  private volatile int initialLevel;

  FeatureGate(Replica replica, ReadBarriers barriers, int initialLevel) {
    this.replica = replica;
    this.barriers = barriers;
    this.initialLevel = initialLevel;
  }

  /**
   * Completes if the cluster has the level: immediately if this node has applied it, and otherwise
   * after a read barrier.
   *
   * <p>Fails with a {@link BrokerException} if it does not. The code is RETRY while a new cluster
   * is still raising its level, UNAVAILABLE if the metadata cannot be read, and otherwise
   * INVALID_ARGUMENT with the field {@code feature_level}.
   *
   * @param operation the subject of the error message, such as "adding partitions"
   */
  public CompletableFuture<Void> require(int level, String operation) {
    if (replica.view().featureLevel() >= level) {
      return CompletableFuture.completedFuture(null);
    }
    return barriers.view().thenAccept(view -> check(view.featureLevel(), level, operation));
  }

  /** Like {@link #require}, but throws at once if this node has not applied the level. */
  public void requireApplied(int level, String operation) {
    check(replica.view().featureLevel(), level, operation);
  }

  private void check(int current, int level, String operation) {
    if (current >= level) {
      return;
    }
    String needs = "%s requires feature level %d".formatted(operation, level);
    if (initialLevel >= level) {
      throw new BrokerException(
          BrokerErrors.retry(
              needs + ", which this new cluster reaches once all of its nodes are running",
              RETRY_MILLIS));
    }
    throw new BrokerException(
        BrokerErrors.invalid(
            "feature_level",
            "%s, but the cluster is at level %d; upgrade every node, then run 'funes cluster upgrade'"
                .formatted(needs, current)));
  }

  /** The level that the cluster reaches without an operator: that of the build that created it. */
  public int initialLevel() {
    return initialLevel;
  }

  /** Records that another node was created by a build with a lower level. */
  public synchronized void limitInitialLevel(int level) {
    initialLevel = Math.min(initialLevel, level);
  }

  /** True until this node has applied the initial level. */
  public boolean isRaising() {
    return replica.view().featureLevel() < initialLevel;
  }
}
