package dev.funes.server.grpc.transport;

import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerDialerTest {
  /** The former address of a replaced pod drops packets, as a port with a full backlog does. */
  @Test
  void anAttemptToConnectEndsIfTheAddressDropsPackets() throws IOException {
    List<Socket> backlog = new ArrayList<>();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      fill(silent, backlog);
      NodeEndpoint node =
          new NodeEndpoint(new NodeId(2), "127.0.0.1", silent.getLocalPort(), 1, "");
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(node).build();
      try {
        await()
            .atMost(Duration.ofSeconds(20))
            .until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
      } finally {
        channel.shutdownNow();
      }
    } finally {
      for (Socket socket : backlog) {
        socket.close();
      }
    }
  }

  private static void fill(ServerSocket server, List<Socket> backlog) throws IOException {
    while (backlog.size() < 200) {
      backlog.add(new Socket());
      try {
        backlog.getLast().connect(server.getLocalSocketAddress(), 500);
      } catch (SocketTimeoutException _) {
        return;
      }
    }
    throw new AssertionError("the backlog did not fill");
  }
}
