package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.UpgradeClusterRequest;
import dev.funes.proto.v1.UpgradeClusterResponse;
import dev.funes.replication.metadata.MetadataGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Raises the feature level, and rejects new nodes that do not support it. Thread-safe. */
final class FeatureLevelUpgrade {
  private static final long RECONNECT_MILLIS = 1_000;

  private final MetadataGroup metadata;
  private final ReadBarriers barriers;
  private final ClusterStatus status;
  private final ClusterChanges changes;

  FeatureLevelUpgrade(
      MetadataGroup metadata, ReadBarriers barriers, ClusterStatus status, ClusterChanges changes) {
    this.metadata = metadata;
    this.barriers = barriers;
    this.status = status;
    this.changes = changes;
  }

  CompletableFuture<UpgradeClusterResponse> upgrade(
      RequestContext context, UpgradeClusterRequest request) {
    int level = request.hasFeatureLevel() ? request.getFeatureLevel() : FeatureLevel.SUPPORTED;
    if (level < FeatureLevel.OLDEST || level > FeatureLevel.SUPPORTED) {
      throw invalid(
          "feature_level must be %d to %d, was %d"
              .formatted(FeatureLevel.OLDEST, FeatureLevel.SUPPORTED, level));
    }
    return barriers
        .view()
        .thenCompose(view -> upgrade(context, view.featureLevel(), level, request.getDryRun()));
  }

  private CompletableFuture<UpgradeClusterResponse> upgrade(
      RequestContext context, int current, int level, boolean dryRun) {
    if (level < current) {
      throw invalid(
          "the cluster is at feature level %d, which cannot be lowered to %d"
              .formatted(current, level));
    }
    UpgradeClusterResponse response =
        UpgradeClusterResponse.newBuilder()
            .setPreviousFeatureLevel(current)
            .setFeatureLevel(level)
            .build();
    if (level == current) {
      return CompletableFuture.completedFuture(response);
    }
    return describe()
        .thenCompose(cluster -> {
          requireSupport(level, cluster);
          return dryRun
              ? CompletableFuture.completedFuture(response)
              : changes.onLeader(
                  context,
                  () -> propose(level, cluster).thenApply(_ -> response),
                  UpgradeClusterRequest.newBuilder()
                      .setFeatureLevel(level)
                      .setForwarded(true)
                      .build(),
                  UpgradeClusterResponse.class);
        });
  }

  /** Asks twice if necessary: the first call to a node that has just restarted only reconnects. */
  private CompletableFuture<DescribeClusterResponse> describe() {
    return status
        .describe()
        .thenCompose(first ->
            first.getNodesList().stream().allMatch(Node::getReachable)
                ? CompletableFuture.completedFuture(first)
                : CompletableFuture.supplyAsync(
                        () -> status,
                        CompletableFuture.delayedExecutor(RECONNECT_MILLIS, TimeUnit.MILLISECONDS))
                    .thenCompose(ClusterStatus::describe));
  }

  /** Proposes a level. Throws {@link BrokerException} unless every described node supports it. */
  CompletableFuture<Void> propose(int level, DescribeClusterResponse cluster) {
    requireSupport(level, cluster);
    List<NodeId> confirmed =
        cluster.getNodesList().stream()
            .map(node -> new NodeId(node.getAddress().getNodeId()))
            .toList();
    return changes.done(metadata.setFeatureLevel(level, confirmed));
  }

  static void requireSupport(int level, DescribeClusterResponse cluster) {
    List<String> obstacles = new ArrayList<>();
    for (Node node : cluster.getNodesList()) {
      int id = node.getAddress().getNodeId();
      if (!node.getReachable()) {
        obstacles.add("node %d is unreachable".formatted(id));
      } else if (node.getSupportedFeatureLevel() < level) {
        obstacles.add(
            "node %d supports only level %d".formatted(id, node.getSupportedFeatureLevel()));
      }
    }
    if (!obstacles.isEmpty()) {
      throw invalid(
          "cannot raise the feature level to %d: %s; every node must be running a version that supports it"
              .formatted(level, String.join(", ", obstacles)));
    }
  }

  /**
   * Fails if a node that is about to be added reports a level below the cluster's. A node may be
   * added before it starts, so one that does not respond passes; it is checked when it asks to join
   * a Raft group.
   */
  CompletableFuture<Void> checkNewcomer(RequestContext context, NodeEndpoint node, String field) {
    return barriers
        .view()
        .thenCompose(view ->
            view.placement().node(node.id()) != null
                ? CompletableFuture.completedFuture(null)
                : context
                    .peers()
                    .describe(node)
                    .exceptionally(_ -> DescribeClusterResponse.getDefaultInstance())
                    .thenAccept(own -> checkNewcomer(node, own, view.featureLevel(), field)));
  }

  private static void checkNewcomer(
      NodeEndpoint node, DescribeClusterResponse own, int level, String field) {
    for (Node reported : own.getNodesList()) {
      String problem = FeatureLevel.problem(node.id(), reported.getSupportedFeatureLevel(), level);
      if (problem != null) {
        throw new BrokerException(BrokerErrors.invalid(field, problem));
      }
    }
  }

  private static BrokerException invalid(String message) {
    return new BrokerException(BrokerErrors.invalid("feature_level", message));
  }
}
