package dev.funes.broker.cluster;

import dev.funes.broker.routing.FeatureGate;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a new cluster to its initial feature level once all nodes have confirmed it. Every node
 * polls, so that each one finds out if another was created by an older build; only the metadata
 * leader proposes. The task ends when there is nothing left to raise.
 */
final class InitialUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(InitialUpgrade.class);
  private static final long DELAY_MILLIS_MIN = 25;
  private static final long DELAY_MILLIS_MAX = 1_000;

  private final Replica replica;
  private final FeatureGate gate;
  private final ClusterStatus status;
  private final FeatureLevelUpgrade upgrade;
  private final Scheduler timer;

  InitialUpgrade(
      Replica replica,
      FeatureGate gate,
      ClusterStatus status,
      FeatureLevelUpgrade upgrade,
      Scheduler timer) {
    this.replica = replica;
    this.gate = gate;
    this.status = status;
    this.upgrade = upgrade;
    this.timer = timer;
  }

  void start() {
    schedule(DELAY_MILLIS_MIN);
  }

  private void schedule(long delayMillis) {
    timer.after("set the initial feature level", delayMillis, () -> poll(delayMillis));
  }

  private void poll(long delayMillis) {
    if (!gate.isRaising()) {
      return;
    }
    if (!replica.metadata().gate().isOpen()) {
      schedule(delayMillis);
      return;
    }
    var _ =
        CompletableFuture.completedFuture(status)
            .thenCompose(ClusterStatus::describe)
            .thenCompose(this::raise)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.debug("the initial feature level is not set yet", failure);
              }
              schedule(Math.min(2 * delayMillis, DELAY_MILLIS_MAX));
            });
  }

  private CompletableFuture<Void> raise(DescribeClusterResponse cluster) {
    cluster.getNodesList().stream()
        .filter(Node::getReachable)
        .forEach(node -> gate.limitInitialLevel(node.getInitialFeatureLevel()));
    return gate.isRaising() && replica.metadata().leads()
        ? upgrade.propose(gate.initialLevel(), cluster)
        : CompletableFuture.completedFuture(null);
  }
}
