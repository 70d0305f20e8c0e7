package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.replication.node.Replica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks a node for its status, and to check its network paths. These are two calls, because a check
 * can take a while, and the lag of replicas must be sampled on all nodes at the same moment.
 */
final class NodeSurvey {
  private static final int RESPONSE_MILLIS_MAX = 2_000;
  private static final DescribeClusterRequest STATUS =
      DescribeClusterRequest.newBuilder().setLocalOnly(true).setStatusOnly(true).build();
  private static final DescribeClusterRequest PATHS =
      STATUS.toBuilder().setCheckPaths(true).build();

  private final Replica replica;
  private final NodeStatus self;
  private final PeerClient peers;

  NodeSurvey(Replica replica, NodeStatus self, PeerClient peers) {
    this.replica = replica;
    this.self = self;
    this.peers = peers;
  }

  /** The result is empty if the node does not respond within two seconds. */
  CompletableFuture<Optional<DescribeClusterResponse>> ask(NodeId node) {
    return node.equals(replica.self())
        ? CompletableFuture.completedFuture(Optional.of(self.status()))
            .thenCombine(self.checkPaths().thenApply(Optional::of), NodeSurvey::withPaths)
        : call(node, STATUS).thenCombine(call(node, PATHS), NodeSurvey::withPaths);
  }

  private CompletableFuture<Optional<DescribeClusterResponse>> call(
      NodeId node, DescribeClusterRequest request) {
    return peers
        .call(
            node,
            request,
            DescribeClusterResponse.class,
            RESPONSE_MILLIS_MAX,
            BrokerErrors::unavailable)
        .thenApply(Optional::of)
        .exceptionally(_ -> Optional.empty());
  }

  private static Optional<DescribeClusterResponse> withPaths(
      Optional<DescribeClusterResponse> status, Optional<DescribeClusterResponse> checked) {
    if (status.isEmpty() || checked.isEmpty()) {
      return status;
    }
    DescribeClusterResponse.Builder merged = status.get().toBuilder();
    merged
        .getNodesBuilder(0)
        .clearBrokenPaths()
        .addAllBrokenPaths(checked.get().getNodes(0).getBrokenPathsList());
    return Optional.of(merged.build());
  }
}
