package dev.funes.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts between WebSocket frames and the byte stream of a protocol. */
final class WebSocketStream extends ChannelDuplexHandler {

  /** A part of a message that is too large to be copied at once. */
  record Fragment(ByteBuf bytes, boolean isText, boolean isFirst, boolean isLast) {
    WebSocketFrame frame() {
      if (!isFirst) {
        return new ContinuationWebSocketFrame(isLast, 0, bytes);
      }
      return isText
          ? new TextWebSocketFrame(isLast, 0, bytes)
          : new BinaryWebSocketFrame(isLast, 0, bytes);
    }
  }

  private final AcceptedClient client;
  private final boolean acceptsText;
  private boolean closeSent;
  private @Nullable ChannelFuture closeWritten;

  WebSocketStream(AcceptedClient client, boolean acceptsText) {
    this.client = client;
    this.acceptsText = acceptsText;
  }

  boolean acceptsText() {
    return acceptsText;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    switch (message) {
      case PingWebSocketFrame ping when context.channel().isWritable() && !closeSent -> {
        var _ = context.writeAndFlush(new PongWebSocketFrame(ping.content()));
      }
      case PingWebSocketFrame ping -> ping.release();
      case PongWebSocketFrame pong -> pong.release();
      case CloseWebSocketFrame close -> {
        close.release();
        var _ = context.channel().close();
      }
      case TextWebSocketFrame text when !acceptsText -> {
        text.release();
        fail(context, WebSocketCloseStatus.INVALID_MESSAGE_TYPE, "messages must be binary");
      }
      case WebSocketFrame data when !closeSent -> context.fireChannelRead(data.content());
      default -> ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ByteBuf bytes = message instanceof Fragment part ? part.bytes : (ByteBuf) message;
    if (closeSent) {
      bytes.release();
      promise.tryFailure(new IOException("the WebSocket is closed"));
    } else if (message instanceof Fragment part) {
      var _ = context.write(part.frame(), promise);
    } else if (acceptsText && ByteBufUtil.isText(bytes, UTF_8)) {
      var _ = context.write(new TextWebSocketFrame(bytes), promise);
    } else {
      var _ = context.write(new BinaryWebSocketFrame(bytes), promise);
    }
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    sendClose(context, WebSocketCloseStatus.NORMAL_CLOSURE);
    var _ = context.close(promise);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof CorruptedWebSocketFrameException invalid) {
      fail(context, invalid.closeStatus(), String.valueOf(invalid.getMessage()));
    } else {
      context.fireExceptionCaught(cause);
    }
  }

  /**
   * Writes the Close frame if the channel is a WebSocket. The result completes when all output is
   * written.
   */
  static ChannelFuture endOutput(Channel channel) {
    ChannelHandlerContext context = channel.pipeline().context(WebSocketStream.class);
    if (context == null) {
      return channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
    }
    var stream = (WebSocketStream) context.handler();
    stream.sendClose(context, WebSocketCloseStatus.NORMAL_CLOSURE);
    return Objects.requireNonNull(stream.closeWritten);
  }

  private void fail(ChannelHandlerContext context, WebSocketCloseStatus status, String reason) {
    sendClose(context, new WebSocketCloseStatus(status.code(), reason));
    client.close("invalid WebSocket frame: " + reason);
  }

  private void sendClose(ChannelHandlerContext context, WebSocketCloseStatus status) {
    if (!closeSent) {
      closeSent = true;
      closeWritten = context.writeAndFlush(new CloseWebSocketFrame(status));
    }
  }

  /** Counts an incomplete frame against the memory limit of the listener. */
  static final class Decoder extends WebSocket13FrameDecoder {
    private final MemoryBudget.Share memory;

    Decoder(AcceptedClient client, MemoryBudget budget) {
      super(
          WebSocketDecoderConfig.newBuilder()
              .maxFramePayloadLength(WebSocketFragmenter.FRAME_BYTES_MAX)
              .closeOnProtocolViolation(false)
              .build());
      memory = budget.open(() -> client.close(MemoryBudget.EXCEEDED));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
      memory.set(actualReadableBytes());
      super.channelReadComplete(context);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      memory.close();
    }
  }
}
