package dev.funes.raft.paths;

import dev.funes.cluster.NodeEndpoint;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Probes a port of another node on a new connection; see {@link PathEcho}. Thread-safe. Blocks. */
final class PortProbe {

  /** The limit of each step. Long enough for TCP to repeat a lost handshake once. */
  static final int STEP_MILLIS_MAX = 1_500;

  /** Added to the MTU, so that the first packet is full whatever its headers take. */
  private static final int PAYLOAD_BYTES_ABOVE_MTU = 512;

  private static final int ETHERNET_MTU = 1_500;
  private static final int LATE_ECHO_MILLIS_MAX = 100;

  private record Payload(InetAddress local, int bytes) {}

  private final String clusterId;
  private final int stepMillisMax;
  private volatile @Nullable Payload lastPayload;

  PortProbe(String clusterId, int stepMillisMax) {
    this.clusterId = clusterId;
    this.stepMillisMax = stepMillisMax;
  }

  /** Sends nothing, so that the node logs nothing on its gRPC ports. */
  ProbeOutcome handshake(NodeEndpoint node, int port) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      return connect(socket, node, port);
    } catch (IOException _) {
      return ProbeOutcome.INCONCLUSIVE;
    }
  }

  /**
   * @param reported receives the node's report as soon as it arrives
   */
  ProbeOutcome echo(NodeEndpoint node, int port, boolean alert, Consumer<PathReport> reported) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      ProbeOutcome connected = connect(socket, node, port);
      if (connected != ProbeOutcome.CONNECTED) {
        return connected;
      }
      int payloadBytes = payloadBytes(socket.getLocalAddress());
      reported.accept(greet(socket, node, alert, payloadBytes));
      socket.getOutputStream().write(new byte[payloadBytes]);
      int missing = receive(socket, payloadBytes, stepMillisMax);
      if (missing == 0) {
        return ProbeOutcome.ECHOED;
      }
      // Either process may have been paused. The echo then arrives no later than a new greeting.
      try (Socket second = new Socket(Proxy.NO_PROXY)) {
        connected = connect(second, node, port);
        if (connected != ProbeOutcome.CONNECTED) {
          return connected;
        }
        reported.accept(greet(second, node, alert, 0));
      }
      return receive(socket, missing, LATE_ECHO_MILLIS_MAX) == 0
          ? ProbeOutcome.ECHOED
          : ProbeOutcome.LARGE_PACKETS_LOST;
    } catch (SocketTimeoutException _) {
      return ProbeOutcome.SILENT;
    } catch (IOException _) {
      return ProbeOutcome.INCONCLUSIVE;
    }
  }

  private ProbeOutcome connect(Socket socket, NodeEndpoint node, int port) {
    try {
      socket.connect(new InetSocketAddress(node.host(), port), stepMillisMax);
      return ProbeOutcome.CONNECTED;
    } catch (SocketTimeoutException | NoRouteToHostException _) {
      return ProbeOutcome.NO_RESPONSE;
    } catch (UnknownHostException _) {
      return ProbeOutcome.UNKNOWN_HOST;
    } catch (ConnectException _) {
      return ProbeOutcome.REFUSED;
    } catch (IOException e) {
      // Java has no exception type for a missing route to a network.
      return String.valueOf(e.getMessage()).contains("unreachable")
          ? ProbeOutcome.NO_RESPONSE
          : ProbeOutcome.INCONCLUSIVE;
    }
  }

  private PathReport greet(Socket socket, NodeEndpoint node, boolean alert, int payloadBytes)
      throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(stepMillisMax);
    socket.getOutputStream().write(PathEcho.greeting(clusterId, node.id(), alert, payloadBytes));
    DataInputStream in = new DataInputStream(socket.getInputStream());
    if (in.readInt() != PathEcho.MAGIC) {
      throw new ProtocolException("the response is not that of a node");
    }
    return PathReport.read(in);
  }

  /** Returns how many bytes are still missing when none have arrived for the given time. */
  private static int receive(Socket socket, int bytes, int millisMax) throws IOException {
    byte[] buffer = new byte[bytes];
    int missing = bytes;
    socket.setSoTimeout(millisMax);
    try {
      while (missing > 0) {
        int count = socket.getInputStream().read(buffer, 0, missing);
        if (count < 0) {
          throw new EOFException("the connection closed before the echo was complete");
        }
        missing -= count;
      }
    } catch (SocketTimeoutException _) {
      // The caller decides what that means.
    }
    return missing;
  }

  /** Enough for one packet of the largest size that the local interface sends. */
  private int payloadBytes(InetAddress local) throws SocketException {
    Payload last = lastPayload;
    if (last == null || !last.local.equals(local)) {
      NetworkInterface device = NetworkInterface.getByInetAddress(local);
      int mtu = Math.max(ETHERNET_MTU, device == null ? 0 : device.getMTU());
      last =
          new Payload(local, Math.min(mtu + PAYLOAD_BYTES_ABOVE_MTU, PathEcho.PAYLOAD_BYTES_MAX));
      lastPayload = last;
    }
    return last.bytes;
  }
}
