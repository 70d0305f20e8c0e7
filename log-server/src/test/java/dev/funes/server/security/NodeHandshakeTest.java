package dev.funes.server.security;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.tls.NodeTls;
import dev.funes.server.grpc.tls.TlsContexts;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What proxies rely on when a node opens a gRPC connection to another. */
class NodeHandshakeTest {
  private static final String HOST = "node-2.example.test";

  @Test
  void aNodeSendsItsPeersHostNameAndAcceptsPlainHttp2(@TempDir Path directory) throws IOException {
    NodeTls tls;
    try (SecureNodes nodes = new SecureNodes(directory, 1)) {
      tls =
          NodeTls.load(requireNonNull(nodes.config(1, 1, SecureNodes.security()).security()).tls());
    }
    try (ServerSocket server =
        tls.newNodeContext()
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(server.getLocalSocketAddress())
              .overrideAuthority(HOST)
              .sslContext(TlsContexts.toNodes(tls, tls.nodeTrustManager()))
              .build();
      var _ = channel.getState(true);
      try (SSLSocket peer = (SSLSocket) server.accept()) {
        peer.setSoTimeout(30_000);
        SSLParameters parameters = peer.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        peer.setSSLParameters(parameters);

        assertThat(peer.getInputStream().readNBytes(14))
            .asString(StandardCharsets.US_ASCII)
            .isEqualTo("PRI * HTTP/2.0");
        assertThat(((ExtendedSSLSession) peer.getSession()).getRequestedServerNames())
            .containsExactly(new SNIHostName(HOST));
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
