package dev.funes.server;

import dev.funes.broker.node.LocalBroker;
import dev.funes.raft.FatalHandler;
import dev.funes.time.HostClock;

/** Gives the tests in subpackages access to package-private methods of {@link FunesNode}. */
public final class NodeInternals {
  private NodeInternals() {}

  public static FunesNode start(NodeConfig config, FatalHandler fatal, int contactMillis) {
    return FunesNode.start(
        config, fatal, contactMillis, config.newClusterNeedsAllNodes(), raft -> raft);
  }

  /** Starts a node on a machine with other clocks. */
  public static FunesNode start(
      NodeConfig config, FatalHandler fatal, int contactMillis, HostClock host) {
    return FunesNode.start(config, fatal, contactMillis, false, raft -> raft, host);
  }

  public static LocalBroker broker(FunesNode node) {
    return node.broker();
  }

  public static void closeAtOnce(FunesNode node) {
    node.closeAtOnce();
  }
}
