package dev.funes.client;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;

/**
 * Detects a node that would ignore the settings of a newer feature and apply the rest of a request.
 */
final class NodeFeatures {
  private NodeFeatures() {}

  static void require(UnaryCalls calls, int level, String feature) {
    DescribeClusterResponse cluster = describe(calls);
    if (cluster.getNodesList().stream()
        .filter(node -> node.getAddress().getNodeId() == cluster.getNodeId())
        .anyMatch(node -> node.getSupportedFeatureLevel() < level)) {
      throw unsupported("node " + cluster.getNodeId() + " runs a release without " + feature);
    }
  }

  /** For a stream that may move to any node. */
  static void requireOfCluster(UnaryCalls calls, int level, String feature) {
    if (describe(calls).getFeatureLevel() < level) {
      throw unsupported(feature + " require feature level " + level);
    }
  }

  private static DescribeClusterResponse describe(UnaryCalls calls) {
    return calls.call(
        ClusterServiceGrpc.getDescribeClusterMethod(),
        DescribeClusterRequest.newBuilder().setAddressesOnly(true).build());
  }

  static FunesException unsupported(String problem) {
    return new FunesException(
        ErrorCode.INVALID_ARGUMENT,
        problem + "; upgrade every node, then run 'funes cluster upgrade'",
        "feature_level",
        0,
        null);
  }
}
