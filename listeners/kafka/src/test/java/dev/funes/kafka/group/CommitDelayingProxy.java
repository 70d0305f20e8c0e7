package dev.funes.kafka.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Relays Kafka connections to the nodes of a cluster, and can hold back one commit, as a network
 * fault does. It replaces the nodes' ports in responses with its own. Thread-safe.
 */
final class CommitDelayingProxy implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final long PATIENCE_SECONDS = 60;
  private static final Set<Short> COMMITS =
      Set.of(ApiKeys.OFFSET_COMMIT.id, ApiKeys.TXN_OFFSET_COMMIT.id);

  private final Map<Integer, ServerSocket> byNodePort = new HashMap<>();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicReference<CompletableFuture<HeldCommit>> wanted = new AtomicReference<>();

  /** A commit that has left the client and has not reached the node. */
  record HeldCommit(Link link, ByteBuffer frame) {
    /** Closes the client's side of the connection. The node does not notice. */
    void disconnectClient() throws IOException {
      link.client.close();
    }

    /** Sends the commit, and waits until the node has responded or closed the connection. */
    void deliver() throws Exception {
      Channels.newChannel(link.node.getOutputStream()).write(frame.rewind());
      link.heldEnded.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Takes the nodes' addresses, separated by commas. */
  CommitDelayingProxy(String addresses) throws IOException {
    for (String address : addresses.split(",", -1)) {
      int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
      byNodePort.put(port, new ServerSocket(0, 50, InetAddress.ofLiteral(HOST)));
    }
    byNodePort.forEach((port, server) -> start(() -> accept(server, port)));
  }

  String addresses() {
    return byNodePort.values().stream()
        .map(server -> HOST + ":" + server.getLocalPort())
        .collect(Collectors.joining(","));
  }

  /** Runs an action that sends a commit, and returns that commit. */
  HeldCommit hold(Runnable commit) throws Exception {
    CompletableFuture<HeldCommit> held = new CompletableFuture<>();
    wanted.set(held);
    commit.run();
    return held.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket server : byNodePort.values()) {
      server.close();
    }
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private void accept(ServerSocket server, int nodePort) throws IOException {
    while (!server.isClosed()) {
      Link link = new Link(server.accept(), new Socket(InetAddress.ofLiteral(HOST), nodePort));
      sockets.addAll(List.of(link.client, link.node));
      start(link::relayRequests);
      start(link::relayResponses);
    }
  }

  private byte[] withOwnPorts(byte[] response) {
    String bytes = new String(response, ISO_8859_1);
    for (var each : byNodePort.entrySet()) {
      bytes = bytes.replace(endpoint(each.getKey()), endpoint(each.getValue().getLocalPort()));
    }
    return bytes.getBytes(ISO_8859_1);
  }

  private static String endpoint(int port) {
    return HOST + new String(ByteBuffer.allocate(Integer.BYTES).putInt(port).array(), ISO_8859_1);
  }

  private static byte[] readFrame(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int length = in.readInt();
    byte[] frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length).array();
    in.readFully(frame, Integer.BYTES, length);
    return frame;
  }

  private interface SocketTask {
    void run() throws IOException;
  }

  private static void start(SocketTask task) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            task.run();
          } catch (IOException e) {
            // One side has closed.
          }
        });
  }

  /** One relayed connection. */
  final class Link {
    private final Socket client;
    private final Socket node;
    private final Set<Integer> heldCorrelationIds = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> heldEnded = new CompletableFuture<>();

    private Link(Socket client, Socket node) throws IOException {
      this.client = client;
      this.node = node;
      client.setTcpNoDelay(true);
      node.setTcpNoDelay(true);
    }

    private void relayRequests() throws IOException {
      try {
        while (heldCorrelationIds.isEmpty()) {
          ByteBuffer frame = ByteBuffer.wrap(readFrame(client));
          var held = COMMITS.contains(frame.getShort(4)) ? wanted.getAndSet(null) : null;
          if (held == null) {
            node.getOutputStream().write(frame.array());
          } else {
            heldCorrelationIds.add(frame.getInt(8));
            held.complete(new HeldCommit(this, frame));
          }
        }
      } catch (IOException e) {
        node.close();
      }
    }

    private void relayResponses() throws IOException {
      try (client) {
        byte[] frame = readFrame(node);
        while (!heldCorrelationIds.contains(ByteBuffer.wrap(frame).getInt(4))) {
          if (heldCorrelationIds.isEmpty()) {
            client.getOutputStream().write(withOwnPorts(frame));
          }
          frame = readFrame(node);
        }
      } finally {
        heldEnded.complete(null);
      }
    }
  }
}
