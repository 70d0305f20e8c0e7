package dev.funes.raft.entries;

import dev.funes.security.tls.NodeTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * The handshake that sets up a replication stream.
 *
 * <ol>
 *   <li>The leader opens a Ratis {@code appendEntries} call over gRPC, with its protocol version in
 *       the headers.
 *   <li>The follower responds with headers that hold a port and a ticket.
 *   <li>The leader connects to that port and sends 4 bytes of magic and version, then the 16-byte
 *       ticket.
 * </ol>
 *
 * <p>All messages of the call then use that connection. If the call uses TLS, so does the
 * connection.
 *
 * @param port the port on which the follower listens
 * @param ticket identifies the call
 */
record EntryStreamHandshake(int port, UUID ticket) {

  /**
   * The version of the headers, handshake and messages. Peers with another version are rejected.
   */
  static final int VERSION = 1;

  static final Metadata.Key<String> VERSION_KEY = key("funes-entries-version");
  static final Metadata.Key<String> PORT_KEY = key("funes-entries-port");
  static final Metadata.Key<String> TICKET_KEY = key("funes-entries-ticket");

  private static final int CONNECT_MILLIS_MAX = 3_000;
  private static final int HELLO_MILLIS_MAX = 5_000;
  private static final byte[] MAGIC = {'F', 'n', 'E', VERSION};
  private static final int HELLO_BYTES = MAGIC.length + 2 * Long.BYTES;

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(PORT_KEY, Integer.toString(port));
    headers.put(TICKET_KEY, ticket.toString());
    return headers;
  }

  /**
   * Parses the follower's response headers.
   *
   * @throws IOException if they have no valid port and ticket, as when the follower's version uses
   *     another transport
   */
  static EntryStreamHandshake of(Metadata headers) throws IOException {
    String port = headers.get(PORT_KEY);
    String ticket = headers.get(TICKET_KEY);
    if (port == null || ticket == null) {
      throw new IOException(
          "the peer does not support replication stream version "
              + VERSION
              + ", which this node uses");
    }
    try {
      return new EntryStreamHandshake(Integer.parseInt(port), UUID.fromString(ticket));
    } catch (IllegalArgumentException e) {
      throw new IOException("port " + port + " or ticket " + ticket + " is malformed", e);
    }
  }

  /**
   * The leader's side: connects and presents the ticket.
   *
   * @param tls null for plaintext
   */
  EntrySocket connect(InetSocketAddress follower, @Nullable EntryTls tls) throws IOException {
    InetSocketAddress address = new InetSocketAddress(follower.getAddress(), port);
    SocketChannel channel = SocketChannel.open();
    boolean connected = false;
    try {
      Socket plain = channel.socket();
      plain.connect(address, CONNECT_MILLIS_MAX);
      plain.setTcpNoDelay(true);
      plain.setSoTimeout(HELLO_MILLIS_MAX);
      EntrySocket socket =
          new EntrySocket(channel, tls == null ? null : tls.connect(plain, address));
      plain.setSoTimeout(0);
      socket.write(
          socket
              .allocate(HELLO_BYTES)
              .put(MAGIC)
              .putLong(ticket.getMostSignificantBits())
              .putLong(ticket.getLeastSignificantBits())
              .flip());
      connected = true;
      return socket;
    } finally {
      if (!connected) {
        channel.close();
      }
    }
  }

  /** A connection from a leader, and the ticket that it presented. */
  record Hello(EntrySocket socket, UUID ticket) {}

  /**
   * Returns the first byte of a new connection, or -1 if it closes without any. From now on, a read
   * fails after five seconds.
   */
  static int firstByte(SocketChannel channel) throws IOException {
    Socket plain = channel.socket();
    plain.setTcpNoDelay(true);
    plain.setSoTimeout(HELLO_MILLIS_MAX);
    return plain.getInputStream().read();
  }

  /**
   * The follower's side, after {@link #firstByte}.
   *
   * @param tls null if security is off
   */
  static Hello accept(SocketChannel channel, int first, @Nullable EntryTls tls) throws IOException {
    Socket plain = channel.socket();
    PushbackInputStream start = new PushbackInputStream(plain.getInputStream());
    SSLSocket secured = null;
    if (tls != null && first == NodeTls.HANDSHAKE_BYTE) {
      secured = tls.accept(plain);
    } else if (tls == null || tls.acceptsPlaintext()) {
      start.unread(first);
    } else {
      throw new IOException("this node requires TLS");
    }
    UUID ticket = ticket(secured == null ? start : secured.getInputStream());
    plain.setSoTimeout(0);
    return new Hello(new EntrySocket(channel, secured), ticket);
  }

  private static UUID ticket(InputStream in) throws IOException {
    byte[] hello = in.readNBytes(HELLO_BYTES);
    if (hello.length < HELLO_BYTES || !Arrays.equals(hello, 0, 4, MAGIC, 0, 4)) {
      throw new IOException(
          "expected a stream of entries of version %d, was %s"
              .formatted(VERSION, HexFormat.of().formatHex(hello)));
    }
    ByteBuffer ticket = ByteBuffer.wrap(hello, MAGIC.length, 2 * Long.BYTES);
    return new UUID(ticket.getLong(), ticket.getLong());
  }
}
