package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The result of connecting to a node's Raft port. The kernels complete a handshake, so a busy
 * process or a slow disk does not look like a network fault.
 */
enum TcpHandshake {
  COMPLETED,

  /** The node's host did not respond in time, or there is no route to it. */
  NO_RESPONSE,

  /** The connection was refused, the node is unknown, or the attempt failed locally. */
  FAILED;

  /** Connects on a thread of its own. */
  static CompletableFuture<TcpHandshake> with(@Nullable NodeEndpoint node, int millisMax) {
    return node == null
        ? CompletableFuture.completedFuture(FAILED)
        : CompletableFuture.supplyAsync(
            () -> connect(node, millisMax),
            Thread.ofPlatform().daemon().name("funes-link-probe-" + node.id())::start);
  }

  private static TcpHandshake connect(NodeEndpoint node, int millisMax) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(node.host(), node.raftPort()), millisMax);
      return COMPLETED;
    } catch (SocketTimeoutException | NoRouteToHostException _) {
      return NO_RESPONSE;
    } catch (IOException _) {
      return FAILED;
    }
  }
}
