package dev.funes.server.grpc.tls;

import dev.funes.raft.paths.PathEcho;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Responds to a probe of another node on the gRPC port. Runs on the connection's event loop. */
final class GrpcPortEcho extends SimpleChannelInboundHandler<ByteBuf> {
  private final PathEcho.Exchange exchange;

  private GrpcPortEcho(PathEcho.Exchange exchange) {
    this.exchange = exchange;
  }

  /**
   * Replaces the context's handler, and consumes the first bytes, if those start a probe.
   *
   * @param echo null on a node that has not opened its data, which closes a probe
   */
  static boolean takesOver(ChannelHandlerContext context, ByteBuf first, @Nullable PathEcho echo) {
    if (first.getByte(first.readerIndex()) != PathEcho.FIRST_BYTE) {
      return false;
    }
    if (echo == null) {
      first.release();
      var _ = context.close();
    } else {
      context.pipeline().addAfter(context.name(), null, new GrpcPortEcho(echo.open()));
      context.fireChannelRead(first);
      context.pipeline().remove(context.handler());
    }
    return true;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Runnable close =
        () -> {
          var _ = context.close();
        };
    var timeout = context.executor().schedule(close, PathEcho.MILLIS_MAX, TimeUnit.MILLISECONDS);
    var _ = context.channel().closeFuture().addListener(_ -> timeout.cancel(false));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
    var written =
        context.writeAndFlush(Unpooled.wrappedBuffer(exchange.received(bytes.nioBuffer())));
    if (exchange.isOver()) {
      var _ = written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close(); // The prober reports what went wrong.
  }
}
