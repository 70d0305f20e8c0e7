package dev.funes.server;

import dev.funes.cluster.FeatureLevel;
import dev.funes.server.grpc.peer.FirstContact.PeerView;

/**
 * Keeps a node from starting beside nodes that serve at a feature level that it has no code for.
 */
final class OlderPeers {
  private OlderPeers() {}

  /** Throws {@link StartException} if the peer is such a node. */
  static void requireCompatible(PeerView peer) {
    // A new cluster is about to reach its initial level.
    int level = Math.max(peer.featureLevel(), peer.initialFeatureLevel());
    if (level >= FeatureLevel.OLDEST || peer.supportedFeatureLevel() >= FeatureLevel.SUPPORTED) {
      return;
    }
    String rolling =
        peer.supportedFeatureLevel() < FeatureLevel.OLDEST
            ? ""
            : ". For a rolling upgrade, run the previous version on all nodes and use 'funes cluster upgrade' first";
    throw new StartException(
        "node %d runs an older version at feature level %d, but this version serves only from level %d on; stop all nodes, and then start them with this version, which migrates the data%s"
            .formatted(peer.respondedBy(), peer.featureLevel(), FeatureLevel.OLDEST, rolling));
  }
}
