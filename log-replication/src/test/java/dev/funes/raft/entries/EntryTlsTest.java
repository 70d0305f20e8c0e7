package dev.funes.raft.entries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.tls.TlsMode;
import dev.funes.security.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which peers may open an entry connection when security is on. */
final class EntryTlsTest {
  private final Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final UUID TICKET = UUID.randomUUID();

  @TempDir Path directory;

  private final CertificateAuthority authority = CertificateAuthority.create(tomorrow);
  private ServerSocketChannel port;

  @BeforeEach
  void listen() throws IOException {
    port = ServerSocketChannel.open().bind(new InetSocketAddress(LOOPBACK, 0));
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  @Test
  void aNodePresentsItsTicketOverTls() throws Exception {
    FutureTask<UUID> follower = follower(TlsMode.REQUIRED);

    try (EntrySocket _ = connect(node("test", TlsMode.REQUIRED))) {
      assertThat(follower.get(30, TimeUnit.SECONDS)).isEqualTo(TICKET);
    }
  }

  @Test
  void plaintextIsAcceptedOnlyDuringAMigration() throws Exception {
    FutureTask<UUID> migrating = follower(TlsMode.PREFERRED);
    try (EntrySocket _ = connect(null)) {
      assertThat(migrating.get(30, TimeUnit.SECONDS)).isEqualTo(TICKET);
    }

    FutureTask<UUID> secure = follower(TlsMode.REQUIRED);
    try (EntrySocket _ = connect(null)) {
      assertThatThrownBy(() -> secure.get(30, TimeUnit.SECONDS))
          .hasRootCauseMessage("this node requires TLS");
    }
  }

  @Test
  void aLeaderSendsNoTicketToTheNodeOfAnotherCluster() throws Exception {
    FutureTask<UUID> follower = follower(TlsMode.REQUIRED);
    NodeTls other = node("other", TlsMode.REQUIRED);

    assertThatThrownBy(() -> connect(other)).isInstanceOf(SSLHandshakeException.class);
    assertThatThrownBy(() -> follower.get(30, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class);
  }

  @Test
  void aPeerWithoutACertificateIsRejected() throws Exception {
    FutureTask<UUID> follower = follower(TlsMode.REQUIRED);
    SSLContext anonymous = SSLContext.getInstance("TLS");
    TrustManager nodes = node("test", TlsMode.REQUIRED).nodeTrustManager();
    anonymous.init(new KeyManager[0], new TrustManager[] {nodes}, null);

    try (SSLSocket socket =
        (SSLSocket)
            anonymous.getSocketFactory().createSocket(LOOPBACK, port.socket().getLocalPort())) {
      try {
        socket.startHandshake();
      } catch (IOException e) {
        // The follower may close the connection before the client has sent its last message.
      }

      assertThatThrownBy(() -> follower.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(SSLHandshakeException.class);
    }
  }

  private EntrySocket connect(@Nullable NodeTls leader) throws IOException {
    return new EntryStreamHandshake(port.socket().getLocalPort(), TICKET)
        .connect(new InetSocketAddress(LOOPBACK, 0), leader == null ? null : new EntryTls(leader));
  }

  /** Accepts one connection, and returns its ticket. */
  private FutureTask<UUID> follower(TlsMode mode) throws IOException {
    EntryTls tls = new EntryTls(node("test", mode));
    FutureTask<UUID> ticket =
        new FutureTask<>(() -> {
          try (SocketChannel channel = port.accept()) {
            return EntryStreamHandshake.accept(
                    channel, EntryStreamHandshake.firstByte(channel), tls)
                .ticket();
          }
        });
    Thread.ofPlatform().daemon().start(ticket);
    return ticket;
  }

  private NodeTls node(String cluster, TlsMode mode) throws IOException {
    Path ca = directory.resolve("ca.pem");
    Path certificate = directory.resolve("node.pem");
    Path key = directory.resolve("node.key");
    authority.own().write(ca, directory.resolve("ca.key"));
    authority.issueNode(cluster, 1, List.of(), tomorrow).write(certificate, key);
    return NodeTls.load(new TlsSettings(cluster, 1, ca, null, certificate, key, mode, false));
  }
}
