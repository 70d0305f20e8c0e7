package dev.funes.raft.entries;

import dev.funes.security.tls.NodeTls;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/** Mutual TLS on the entry connections of one node. */
public final class EntryTls {
  /**
   * Passes a node's TLS settings to {@link EntrySender}, which all nodes of a process share. Set it
   * on the thread that starts the call.
   */
  public static final Context.Key<@Nullable EntryTls> CURRENT = Context.key("funes-entry-tls");

  /** The JDK would read the header and the body of each TLS record with separate system calls. */
  private static final int READ_BUFFER_BYTES = 128 << 10;

  private final NodeTls tls;

  public EntryTls(NodeTls tls) {
    this.tls = tls;
  }

  boolean acceptsPlaintext() {
    return tls.mode().acceptsPlaintext();
  }

  /** Completes the leader's handshake. */
  SSLSocket connect(Socket socket, InetSocketAddress follower) throws IOException {
    return handshake(
        factory().createSocket(socket, follower.getHostString(), follower.getPort(), true));
  }

  /** Completes the follower's handshake, whose first byte has been read. */
  SSLSocket accept(Socket socket) throws IOException {
    InputStream received =
        new SequenceInputStream(
            new ByteArrayInputStream(new byte[] {NodeTls.HANDSHAKE_BYTE}),
            new BufferedInputStream(socket.getInputStream(), READ_BUFFER_BYTES));
    return handshake(factory().createSocket(socket, received, true));
  }

  /** A new context has no session to resume, so every connection verifies the certificates. */
  private SSLSocketFactory factory() {
    return tls.newNodeContext().getSocketFactory();
  }

  private static SSLSocket handshake(Socket layered) throws IOException {
    SSLSocket socket = (SSLSocket) layered;
    SSLParameters parameters =
        new SSLParameters(
            NodeTls.CIPHER_SUITES.toArray(String[]::new), new String[] {NodeTls.TLS_1_3});
    parameters.setNeedClientAuth(true);
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }
}
