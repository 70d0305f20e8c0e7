package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Tests the network path to another node. Thread-safe. */
@FunctionalInterface
interface LinkProbe {

  /** Longer than a round trip between continents. */
  int ROUND_TRIP_MILLIS_MAX = 400;

  CompletableFuture<Boolean> isSlow(NodeId node);

  /**
   * Times a TCP handshake with the node's Raft port. The kernels complete it, so a busy process or
   * a slow disk does not look like a slow link.
   */
  static LinkProbe byHandshake(Supplier<Placement> placements) {
    return node -> {
      NodeEndpoint endpoint = placements.get().node(node);
      return CompletableFuture.supplyAsync(
          () -> endpoint != null && timesOut(endpoint),
          Thread.ofPlatform().daemon().name("funes-link-probe-" + node)::start);
    };
  }

  private static boolean timesOut(NodeEndpoint endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(endpoint.host(), endpoint.raftPort()), ROUND_TRIP_MILLIS_MAX);
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }
}
