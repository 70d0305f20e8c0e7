package dev.funes.broker.diagnostics;

import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.PortProbe;
import dev.funes.units.Amounts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tries TCP connections. It sends nothing, so a node logs nothing about them. */
public final class PortProbes {
  private static final int CONNECT_MILLIS_MAX = 1_500;
  private static final String TIMED_OUT = "no response in " + Amounts.duration(CONNECT_MILLIS_MAX);

  private PortProbes() {}

  /** Returns why no connection could be opened, or an empty string on success. Never fails. */
  public static CompletableFuture<String> failure(String host, int port) {
    // The socket's time limit does not cover the name lookup.
    return BlockingProbes.start(() -> connect(host, port))
        .completeOnTimeout(TIMED_OUT, CONNECT_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  /** Leaves out the entries port, which is not in the metadata and logs unknown connections. */
  static CompletableFuture<List<PortProbe>> ofOthers(Placement placement, NodeId self) {
    return BlockingProbes.all(
        placement.nodes().stream()
            .filter(node -> !node.id().equals(self))
            .flatMap(node ->
                Stream.of(
                    probe(node, "port", node.clientPort()),
                    probe(node, "raft-port", node.raftPort())))
            .toList());
  }

  private static CompletableFuture<PortProbe> probe(NodeEndpoint node, String name, int port) {
    PortProbe.Builder probe =
        PortProbe.newBuilder()
            .setNodeId(node.id().value())
            .setName(name)
            .setAddress(new HostPort(node.host(), port).toString());
    return failure(node.host(), port).thenApply(failure -> probe.setFailure(failure).build());
  }

  private static String connect(String host, int port) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS_MAX);
      return "";
    } catch (UnknownHostException e) {
      return "the name does not resolve";
    } catch (SocketTimeoutException e) {
      return TIMED_OUT;
    } catch (IOException e) {
      return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    }
  }
}
