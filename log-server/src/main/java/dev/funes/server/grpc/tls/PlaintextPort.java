package dev.funes.server.grpc.tls;

import dev.funes.raft.paths.PathEcho;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/** Starts each connection to a gRPC port without security as gRPC or a probe, by its first byte. */
final class PlaintextPort implements ProtocolNegotiator {
  private final ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();
  private final @Nullable PathEcho echo;

  PlaintextPort(@Nullable PathEcho echo) {
    this.echo = echo;
  }

  @Override
  public AsciiString scheme() {
    return plaintext.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new ChannelInboundHandlerAdapter() {
      private ProtocolNegotiationEvent start = InternalProtocolNegotiationEvent.getDefault();

      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ProtocolNegotiationEvent negotiation) {
          start = negotiation;
        } else {
          context.fireUserEventTriggered(event);
        }
      }

      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!bytes.isReadable()) {
          bytes.release();
        } else if (!GrpcPortEcho.takesOver(context, bytes, echo)) {
          context.pipeline().addAfter(context.name(), null, plaintext.newHandler(grpc));
          context.fireUserEventTriggered(start);
          context.fireChannelRead(bytes);
          context.pipeline().remove(this);
        }
      }
    };
  }

  @Override
  public void close() {
    plaintext.close();
  }
}
