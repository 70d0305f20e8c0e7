package dev.funes.server.grpc.transport;

import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.identity.LocalIdentity;
import dev.funes.proto.ChannelTargets;
import dev.funes.security.tls.NodeTls;
import dev.funes.server.grpc.tls.TlsContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Builds every channel to another node, in plaintext or with mutual TLS. Thread-safe. */
public final class PeerDialer {
  public static final PeerDialer PLAINTEXT = new PeerDialer(null, null);

  /**
   * A replaced pod has a new address, and its former one drops packets. gRPC resolves the name
   * again only after the attempt has failed, which takes 30 s by default.
   */
  private static final int CONNECT_MILLIS_MAX = 3_000;

  private final @Nullable SslContext tls;
  private final @Nullable LocalIdentity identity;

  private PeerDialer(@Nullable SslContext tls, @Nullable LocalIdentity identity) {
    this.identity = identity;
    this.tls = tls;
  }

  public static PeerDialer of(@Nullable NodeSecurity security) {
    return of(security, NodeTls::nodeTrustManager);
  }

  /** Returns a dialer for the calls that must work before the node knows the time. */
  public static PeerDialer forComparisons(@Nullable NodeSecurity security) {
    return of(security, NodeTls::comparisonTrustManager);
  }

  private static PeerDialer of(
      @Nullable NodeSecurity security, Function<NodeTls, TrustManager> trust) {
    return security != null && security.tls().mode().connectsWithTls()
        ? new PeerDialer(TlsContexts.toNodes(security.tls(), trust.apply(security.tls())), null)
        : PLAINTEXT;
  }

  /** Returns the dialer of a node that has opened its data. */
  public PeerDialer withIdentity(LocalIdentity local) {
    return new PeerDialer(tls, local);
  }

  /** See {@link LocalIdentity#located}. */
  Placement located(Placement placement) {
    return identity == null ? placement : identity.located(placement);
  }

  /** A builder for a channel to another node's internal address, never its advertised one. */
  public NettyChannelBuilder channelTo(NodeEndpoint node) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(ChannelTargets.of(node.host(), node.clientPort()))
            .proxyDetector(_ -> null) // The JVM's proxy is for outside services.
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
            .intercept(
                NodeHeaders.fromNodeInterceptor(() ->
                    identity == null ? NodeHeaders.NO_IDENTITY : identity.headerFor(node.id())));
    return tls == null ? builder.usePlaintext() : builder.sslContext(tls);
  }
}
