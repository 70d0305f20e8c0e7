package dev.funes.server.grpc.tls;

import dev.funes.io.DescriptorBudget;
import dev.funes.raft.paths.PathEcho;
import dev.funes.security.proxy.ProxyHeader;
import dev.funes.security.proxy.TrustedProxies;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes the socket of each gRPC connection available, because gRPC has no API to close one. */
public final class TransportSockets implements ProtocolNegotiator {
  private static final Attributes.Key<Channel> SOCKET = Attributes.Key.create("funes-socket");

  private final ProtocolNegotiator next;
  private final TrustedProxies proxies;

  TransportSockets(ProtocolNegotiator next, TrustedProxies proxies) {
    this.proxies = proxies;
    this.next = next;
  }

  /**
   * The credentials of a port without security.
   *
   * @param echo null if the port closes probes
   */
  public static ServerCredentials plaintext(TrustedProxies proxies, @Nullable PathEcho echo) {
    return InternalNettyServerCredentials.create(
        new TransportSockets(new PlaintextPort(echo), proxies));
  }

  /** Returns the address of the client, even if it is behind a proxy. */
  public static @Nullable SocketAddress client(Attributes transport) {
    Optional<InetSocketAddress> proxied =
        ProxyHeader.client(Objects.requireNonNull(transport.get(SOCKET)));
    return proxied.isPresent() ? proxied.get() : transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
  }

  /** Closes the connection that has these transport attributes. Any thread. */
  public static void abort(Attributes transport) {
    abort(Objects.requireNonNull(transport.get(SOCKET)));
  }

  /** Closes the socket, bypassing gRPC's handler, which would wait for open streams to end. */
  static void abort(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      var _ = first.close();
    }
  }

  @Override
  public AsciiString scheme() {
    return next.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    ChannelHandler negotiation = next.newHandler(grpc);
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ProtocolNegotiationEvent start) {
          checkDescriptors(context.channel().parent().pipeline());
          proxies.prepare(context.channel());
          Attributes attributes =
              InternalProtocolNegotiationEvent.getAttributes(start).toBuilder()
                  .set(SOCKET, context.channel())
                  .build();
          context.pipeline().replace(this, null, negotiation);
          context.fireUserEventTriggered(
              InternalProtocolNegotiationEvent.withAttributes(start, attributes));
        } else {
          context.fireUserEventTriggered(event);
        }
      }
    };
  }

  /** A port is accessible only through its connections, so the first of them adds the check. */
  private synchronized void checkDescriptors(ChannelPipeline port) {
    if (port.get(DescriptorCheck.class) == null) {
      port.addFirst(new DescriptorCheck());
    }
  }

  private static final class DescriptorCheck extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      if (DescriptorBudget.GRPC.admitConnection()) {
        context.fireChannelRead(accepted);
      } else {
        ((Channel) accepted).unsafe().closeForcibly(); // It has no event loop yet.
      }
    }
  }

  @Override
  public void close() {
    next.close();
  }
}
