package dev.funes.server.grpc.tls;

import dev.funes.security.tls.NodeTls;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** Creates the TLS contexts of a node's gRPC traffic. They follow a reload of the TLS files. */
public final class TlsContexts {
  /** In order of preference. Clients know only the last. */
  private static final ApplicationProtocolConfig ALPN =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          NodeTls.NODE_PROTOCOL,
          ApplicationProtocolNames.HTTP_2);

  private TlsContexts() {}

  /** For channels to other nodes. */
  public static SslContext toNodes(NodeTls tls, TrustManager nodes) {
    return build(
        SslContextBuilder.forClient().keyManager(tls.keyManager()).trustManager(nodes),
        List.of(NodeTls.TLS_1_3));
  }

  /** For the gRPC port. A client without a certificate authenticates in its calls. */
  static SslContext server(NodeTls tls) {
    return build(
        SslContextBuilder.forServer(tls.clientPortKeyManager())
            .trustManager(tls.clientTrustManager())
            .clientAuth(ClientAuth.OPTIONAL),
        tls.clientProtocols());
  }

  private static SslContext build(SslContextBuilder builder, List<String> protocols) {
    try {
      return GrpcSslContexts.configure(builder, SslProvider.JDK)
          .applicationProtocolConfig(ALPN)
          .protocols(protocols)
          .ciphers(NodeTls.CIPHER_SUITES)
          .sessionTimeout(NodeTls.SESSION_SECONDS)
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("the JDK cannot create a TLS context", e);
    }
  }
}
