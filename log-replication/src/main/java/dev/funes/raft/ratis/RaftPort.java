package dev.funes.raft.ratis;

import dev.funes.raft.paths.PathEcho;
import dev.funes.security.tls.NodeTls;
import java.util.List;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Starts each connection to the Raft port as TLS, plaintext or a probe, by its first byte. It uses
 * the copies of gRPC and Netty inside Ratis, so the client port cannot share it.
 */
public final class RaftPort implements InternalProtocolNegotiator.ProtocolNegotiator {
  private final InternalProtocolNegotiator.ProtocolNegotiator tls;
  private final InternalProtocolNegotiator.ProtocolNegotiator other;
  private final PathEcho echo;

  /**
   * @param tls serves the connections that start with a TLS handshake
   * @param other serves the rest, except probes
   */
  private RaftPort(
      InternalProtocolNegotiator.ProtocolNegotiator tls,
      InternalProtocolNegotiator.ProtocolNegotiator other,
      PathEcho echo) {
    this.tls = tls;
    this.other = other;
    this.echo = echo;
  }

  /**
   * Adds the port and TLS to the parameters of a Ratis server, after its customizer has been set.
   *
   * @param node null if security is off
   */
  public static void configure(Parameters parameters, @Nullable NodeTls node, PathEcho echo) {
    var plaintext = InternalProtocolNegotiators.serverPlaintext();
    var tls =
        node == null
            ? plaintext
            : InternalProtocolNegotiators.serverTls(RatisTls.configure(parameters, node));
    boolean requiresTls = node != null && !node.mode().acceptsPlaintext();
    RaftPort port = new RaftPort(tls, requiresTls ? tls : plaintext, echo);
    GrpcServices.Customizer others = GrpcConfigKeys.Server.servicesCustomizer(parameters);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters, (builder, types) -> others.customize(builder, types).protocolNegotiator(port));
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
    other.close();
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
      byte first = in.getByte(in.readerIndex());
      if (first == PathEcho.FIRST_BYTE) {
        context.pipeline().addAfter(context.name(), null, new RaftPortEcho(echo));
      } else {
        var protocol = first == NodeTls.HANDSHAKE_BYTE ? tls : other;
        context.pipeline().addAfter(context.name(), null, protocol.newHandler(grpc));
        context.fireUserEventTriggered(start);
      }
      context.pipeline().remove(this);
    }
  }
}
