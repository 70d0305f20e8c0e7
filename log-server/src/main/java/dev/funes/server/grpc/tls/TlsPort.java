package dev.funes.server.grpc.tls;

import dev.funes.broker.quota.PendingLogins;
import dev.funes.raft.paths.PathEcho;
import dev.funes.security.proxy.TrustedProxies;
import dev.funes.security.tls.NodeTls;
import io.grpc.Attributes;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Starts each connection to the gRPC port of a secure node as TLS, plaintext or a probe, by its
 * first byte. Plaintext is read in every mode, so that a node that requires TLS can say so in a
 * gRPC status, which every client understands. gRPC offers this choice only through its internal
 * API.
 */
public final class TlsPort implements ProtocolNegotiator {
  private final ProtocolNegotiator tls;
  private final ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();
  private final PendingLogins pending;
  private final @Nullable PathEcho echo;
  private final HandshakeFailures failures = new HandshakeFailures();

  private TlsPort(NodeTls node, PendingLogins pending, @Nullable PathEcho echo) {
    this.echo = echo;
    this.tls = InternalProtocolNegotiators.serverTls(TlsContexts.server(node));
    this.pending = pending;
  }

  /** The server must reject calls without a TLS session if the node's mode requires TLS. */
  public static ServerCredentials credentials(
      NodeTls node, PendingLogins pending, TrustedProxies proxies, @Nullable PathEcho echo) {
    return InternalNettyServerCredentials.create(
        new TransportSockets(new TlsPort(node, pending, echo), proxies));
  }

  @Override
  public AsciiString scheme() {
    return tls.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstByte(grpc);
  }

  @Override
  public void close() {
    tls.close();
    plaintext.close();
  }

  /** Holds back the event that starts the negotiation until the protocol is known. */
  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private final GrpcHttp2ConnectionHandler grpc;
    private ProtocolNegotiationEvent start = InternalProtocolNegotiationEvent.getDefault();

    FirstByte(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ProtocolNegotiationEvent negotiation) {
        Attributes attributes =
            PendingConnections.add(
                pending,
                context.channel(),
                InternalProtocolNegotiationEvent.getAttributes(negotiation));
        start = InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes);
      } else {
        context.fireUserEventTriggered(event);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      if (!bytes.isReadable()) {
        bytes.release();
        return;
      }
      if (GrpcPortEcho.takesOver(context, bytes, echo)) {
        return;
      }
      boolean isTls = bytes.getByte(bytes.readerIndex()) == NodeTls.HANDSHAKE_BYTE;
      context.pipeline().addAfter(context.name(), null, (isTls ? tls : plaintext).newHandler(grpc));
      context.fireUserEventTriggered(start);
      SslHandler handshake = context.pipeline().get(SslHandler.class);
      if (handshake != null) {
        failures.watch(context.channel(), handshake);
      }
      context.fireChannelRead(bytes);
      context.pipeline().remove(this);
    }
  }
}
