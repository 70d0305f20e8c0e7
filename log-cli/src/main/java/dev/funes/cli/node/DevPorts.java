package dev.funes.cli.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the ports of an optional listener of {@code funes dev}, one for each node. */
final class DevPorts {
  private DevPorts() {}

  static List<Integer> from(int first, int nodes) {
    return IntStream.range(first, first + nodes).boxed().toList();
  }

  /**
   * Returns the ports from {@code first} on if all of them are available, and otherwise free ones.
   *
   * @param bindHost the address to listen on besides loopback, if any
   * @param reserved ports that the cluster is about to use for something else
   */
  static List<Integer> preferring(
      int first, int nodes, @Nullable String bindHost, List<Integer> reserved) throws IOException {
    List<Integer> ports = from(first, nodes);
    boolean available =
        ports.stream()
            .allMatch(port ->
                !reserved.contains(port)
                    && isFree("127.0.0.1", port)
                    && (bindHost == null || isFree(bindHost, port)));
    return available ? ports : free(nodes, reserved);
  }

  /** Returns ports chosen by the operating system. All are held at once, so that they differ. */
  static List<Integer> free(int nodes, List<Integer> reserved) throws IOException {
    List<ServerSocket> held = new ArrayList<>();
    try {
      while (held.size() < nodes + reserved.size()) {
        held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return held.stream()
          .map(ServerSocket::getLocalPort)
          .filter(port -> !reserved.contains(port))
          .limit(nodes)
          .sorted()
          .toList();
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  private static boolean isFree(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(host, port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
