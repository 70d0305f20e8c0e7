package dev.funes.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free loopback ports outside the range that the system uses for outgoing connections.
 *
 * <p>A port is not held between the check and its use. Test processes that run at the same time
 * therefore get separate ranges, selected by the system property {@code funes.test.fork}.
 */
public final class FreePorts {
  private static final int RANGES = 8;
  private static final int RANGE_SIZE = 1_500;
  private static final int FIRST =
      20_000 + RANGE_SIZE * Math.floorMod(Integer.getInteger("funes.test.fork", 0), RANGES);

  /** A port is returned again only after the whole range has been used. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(RANGE_SIZE));

  private FreePorts() {}

  /**
   * Returns distinct free ports. Each stays bound until all are found.
   *
   * @throws IOException if too few are free
   */
  public static List<Integer> pick(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      for (int tries = 0; sockets.size() < count; tries++) {
        if (tries > RANGE_SIZE) {
          throw new IOException("expected " + count + " free ports, were " + sockets.size());
        }
        addIfFree(sockets, FIRST + Math.floorMod(NEXT.getAndIncrement(), RANGE_SIZE));
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }

  private static void addIfFree(List<ServerSocket> sockets, int port) throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1);
      sockets.add(socket);
    } catch (IOException e) {
      socket.close(); // The port is in use.
    }
  }
}
