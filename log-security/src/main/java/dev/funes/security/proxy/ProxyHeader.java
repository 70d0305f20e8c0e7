package dev.funes.security.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a PROXY header of version 1 or 2 from the start of a connection. The header is optional,
 * because health probes and other nodes often share a network with the proxy.
 */
public final class ProxyHeader extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyHeader.class);
  private static final AttributeKey<InetSocketAddress> CLIENT =
      AttributeKey.valueOf("funes-proxied-client");
  private static final List<String> SIGNATURES = List.of("PROXY ", "\r\n\r\n\0\r\nQUIT\n");
  private static final int SIGNATURE_BYTES_MAX = 12;
  private static final int EXTENSION_BYTES_MAX = 4 << 10;

  ProxyHeader() {}

  /** True if the client of a new connection is known only once it has sent its own first bytes. */
  public static boolean isAwaited(Channel channel) {
    return channel.pipeline().get(ProxyHeader.class) != null;
  }

  /** Returns the client that a header has named. */
  public static Optional<InetSocketAddress> client(Channel channel) {
    return Optional.ofNullable(channel.attr(CLIENT).get());
  }

  /** Netty's own detection waits for 12 bytes, but an AMQP client sends 8 and then waits too. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    String start =
        in.toString(
            in.readerIndex(),
            Math.min(in.readableBytes(), SIGNATURE_BYTES_MAX),
            StandardCharsets.ISO_8859_1);
    if (SIGNATURES.stream().anyMatch(start::startsWith)) {
      context.pipeline().addAfter(context.name(), null, new Receiver());
      context
          .pipeline()
          .replace(
              this, null, new HAProxyMessageDecoder(EXTENSION_BYTES_MAX, /* failFast= */ true));
    } else if (SIGNATURES.stream().noneMatch(each -> each.startsWith(start))) {
      context.pipeline().remove(this);
    }
  }

  private static final class Receiver extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      try {
        if (message instanceof HAProxyMessage header) {
          // A proxy's own health check names no client.
          if (header.proxiedProtocol() == HAProxyProxiedProtocol.TCP4
              || header.proxiedProtocol() == HAProxyProxiedProtocol.TCP6) {
            context
                .channel()
                .attr(CLIENT)
                .set(
                    new InetSocketAddress(
                        InetAddress.ofLiteral(header.sourceAddress()), header.sourcePort()));
          }
          context.pipeline().remove(this);
        }
      } finally {
        ReferenceCountUtil.release(message);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!(cause instanceof IOException)) {
        LOG.warn(
            "closed a connection from {}: its PROXY header is invalid",
            context.channel().remoteAddress());
      }
      var _ = context.close();
    }
  }
}
