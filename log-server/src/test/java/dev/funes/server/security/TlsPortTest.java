package dev.funes.server.security;

import static dev.funes.server.security.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.funes.broker.quota.PendingLogins;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.security.proxy.TrustedProxies;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.tls.Pem;
import dev.funes.server.grpc.tls.TlsPort;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the gRPC port of a secure node accepts before a client has authenticated. */
@SuppressWarnings("NullAway.Init")
@Tag("cluster")
class TlsPortTest {
  private static final Duration LOGIN_LIFETIME = Duration.ofSeconds(30);
  private static final int CONNECTIONS_MAX = 100;
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final DescribeClusterRequest DESCRIBE =
      DescribeClusterRequest.getDefaultInstance();

  @TempDir static Path directory;
  private static SecureNodes nodes;

  @BeforeAll
  static void start() throws IOException {
    nodes = new SecureNodes(directory, 1);
    nodes.startAll(security() + "limits: {connections-max: " + CONNECTIONS_MAX + "}\n");
    SecureNodes.awaitHealthy(nodes.admin());
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @Test
  void theDataDirectoryIsPrivate() throws IOException {
    assertThat(Files.getPosixFilePermissions(nodes.file("data-1")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void everyPlaintextCallIsRejectedWithTheReason() {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", nodes.port(1), InsecureChannelCredentials.create())
            .build();
    try (Admin admin = Admin.open(nodes.plaintext().build())) {
      assertThatThrownBy(() ->
              HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
          .hasMessage("UNAUTHENTICATED: the node requires TLS, but the connection is plaintext");
      assertThatThrownBy(admin::describeCluster)
          .isInstanceOf(FunesException.class)
          .hasMessageContaining("requires TLS");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aHealthRequestIsLimitedBecauseItNeedsNoIdentity() throws IOException {
    ManagedChannel stranger = nodes.channel(1, null);
    try {
      var health = HealthGrpc.newBlockingStub(stranger).withDeadlineAfter(WAIT);
      HealthCheckRequest large =
          HealthCheckRequest.newBuilder().setService("x".repeat(100_000)).build();

      for (var stub : List.of(health, health.withCompression("gzip"))) {
        assertThatThrownBy(() -> stub.watch(large).next())
            .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() -> stub.check(large)).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(
                () -> stub.check(HealthCheckRequest.newBuilder().setService("x").build()))
            .hasMessageStartingWith("NOT_FOUND");
      }
    } finally {
      stranger.shutdownNow();
    }
  }

  @Test
  void aMalformedHealthRequestIsTheClientsMistake() throws IOException {
    var check =
        HealthGrpc.getCheckMethod().toBuilder(
                ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
                HealthGrpc.getCheckMethod().getResponseMarshaller())
            .build();
    BytesValue notUtf8 = BytesValue.of(ByteString.copyFrom(new byte[] {-1}));
    ManagedChannel stranger = nodes.channel(1, null);
    try {
      assertThatThrownBy(
              () -> ClientCalls.blockingUnaryCall(stranger, check, CallOptions.DEFAULT, notUtf8))
          .hasMessageStartingWith("INVALID_ARGUMENT");
    } finally {
      stranger.shutdownNow();
    }
  }

  @Test
  void tls12IsRejectedByDefault() throws Exception {
    assertThat(handshake(nodes.port(1), "TLSv1.3")).isEqualTo("TLSv1.3");
    assertThatThrownBy(() -> handshake(nodes.port(1), "TLSv1.2"))
        .isInstanceOf(SSLHandshakeException.class)
        .hasMessageContaining("protocol_version");
  }

  @Test
  void tls12IsAcceptedWithTheSettingButOnlyWithStrongCiphers() throws Exception {
    Server port = barePort(security("tls-min-version: 1.2"), LOGIN_LIFETIME);
    try {
      assertThat(handshake(port.getPort(), "TLSv1.2")).isEqualTo("TLSv1.2");
      assertThatThrownBy(
              () -> handshake(port.getPort(), "TLSv1.2", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"))
          .isInstanceOf(SSLHandshakeException.class);
    } finally {
      port.shutdownNow();
    }
  }

  @Test
  void manyFailedHandshakesAreLoggedOnce() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.funes.server.grpc.tls");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    Server port = barePort(security(), LOGIN_LIFETIME);
    try {
      for (int i = 0; i < 10; i++) {
        assertThatThrownBy(() -> handshake(port.getPort(), "TLSv1.2"))
            .isInstanceOf(SSLHandshakeException.class);
      }
    } finally {
      port.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .contains("TLS handshake with", "127.0.0.1", "TLSv1.2");
  }

  @Test
  void aSilentConnectionAndAnUnfinishedHandshakeAreClosed() throws Exception {
    Server port = barePort(security(), Duration.ofMillis(200));
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getPort());
    try (SocketChannel silent = SocketChannel.open(address);
        SocketChannel slow = SocketChannel.open(address)) {
      slow.write(ByteBuffer.wrap(new byte[] {NodeTls.HANDSHAKE_BYTE, 3}));

      await().atMost(WAIT).until(() -> isClosed(silent) && isClosed(slow));
    } finally {
      port.shutdownNow();
    }
  }

  @Test
  void idleConnectionsDisplaceOnlyThoseThatHaveNotAuthenticated() throws IOException {
    ManagedChannel stranger = nodes.channel(1, null);
    ManagedChannel admin = nodes.channel(1, "admin");
    List<SocketChannel> idle = new ArrayList<>();
    try {
      var _ = ClusterServiceGrpc.newBlockingStub(admin).describeCluster(DESCRIBE);
      var _ =
          HealthGrpc.newBlockingStub(stranger)
              .watch(HealthCheckRequest.getDefaultInstance())
              .next();
      assertThatThrownBy(
              () -> ClusterServiceGrpc.newBlockingStub(stranger).describeCluster(DESCRIBE))
          .hasMessageStartingWith("UNAUTHENTICATED");

      for (int i = 0; i < CONNECTIONS_MAX + 50; i++) {
        idle.add(
            SocketChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), nodes.port(1))));
      }

      // The lifetime must not be what closes them.
      await()
          .atMost(LOGIN_LIFETIME.minusSeconds(5))
          .until(() ->
              idle.stream().filter(TlsPortTest::isClosed).count() >= 50
                  && stranger.getState(false) != ConnectivityState.READY);
      SecureNodes.awaitHealthy(nodes.admin());
      assertThat(admin.getState(false)).isEqualTo(ConnectivityState.READY);
    } finally {
      stranger.shutdownNow();
      admin.shutdownNow();
      for (SocketChannel socket : idle) {
        socket.close();
      }
    }
  }

  private static boolean isClosed(SocketChannel socket) {
    try {
      socket.configureBlocking(false);
      return socket.read(ByteBuffer.allocate(1_024)) < 0;
    } catch (IOException e) {
      return true;
    }
  }

  /** Starts the transport of a node's port, without services. */
  private static Server barePort(String section, Duration lifetime) throws IOException {
    NodeTls tls = Objects.requireNonNull(nodes.config(1, 1, section).security()).load().tls();
    return NettyServerBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            TlsPort.credentials(
                tls, new PendingLogins(CONNECTIONS_MAX, lifetime), TrustedProxies.NONE, null))
        .build()
        .start();
  }

  /** Returns the negotiated protocol. */
  private static String handshake(int port, String protocol, String... ciphers)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", Pem.certificates(nodes.file("ca.pem")).getFirst());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      SSLParameters parameters =
          new SSLParameters(ciphers.length == 0 ? null : ciphers, new String[] {protocol});
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket.getSession().getProtocol();
    }
  }
}
