package dev.funes.raft.ratis;

import dev.funes.security.tls.NodeTls;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Serves TLS and plaintext on the Raft port while a cluster moves to TLS. It uses the copies of
 * gRPC and Netty inside Ratis, so the client port cannot share it.
 */
final class OptionalTls implements InternalProtocolNegotiator.ProtocolNegotiator {
  private final InternalProtocolNegotiator.ProtocolNegotiator tls;
  private final InternalProtocolNegotiator.ProtocolNegotiator plaintext =
      InternalProtocolNegotiators.serverPlaintext();

  OptionalTls(SslContext context) {
    this.tls = InternalProtocolNegotiators.serverTls(context);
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

  /** Holds gRPC's negotiation back until the first byte shows which protocol the peer uses. */
  private final class FirstByte extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpc;
    private @Nullable ProtocolNegotiationEvent start;

    FirstByte(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent negotiation) {
        start = negotiation;
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      boolean secure = in.getUnsignedByte(in.readerIndex()) == NodeTls.HANDSHAKE_BYTE;
      context
          .pipeline()
          .addAfter(context.name(), null, (secure ? tls : plaintext).newHandler(grpc));
      context.fireUserEventTriggered(start);
      context.pipeline().remove(this);
    }
  }
}
