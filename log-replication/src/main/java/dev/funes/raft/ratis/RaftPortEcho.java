package dev.funes.raft.ratis;

import dev.funes.raft.paths.PathEcho;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;

/** Responds to a probe of another node on the Raft port. Runs on the connection's event loop. */
final class RaftPortEcho extends SimpleChannelInboundHandler<ByteBuf> {
  private final PathEcho.Exchange exchange;

  RaftPortEcho(PathEcho echo) {
    this.exchange = echo.open();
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
