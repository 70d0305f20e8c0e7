package dev.funes.http.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.util.List;

/**
 * A decoder that can be paused. It then keeps what it has read as bytes and stops reading, so a
 * client that pipelines requests holds no more than one read. Only the event loop calls it.
 */
final class RequestDecoder extends HttpRequestDecoder {
  private static final int CHUNK_BYTES_MAX = 64 << 10;

  private final Runnable onInput;
  private boolean paused;

  /**
   * @param onInput runs before bytes are decoded
   */
  RequestDecoder(Runnable onInput) {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(HttpLimits.LINE_BYTES_MAX)
            .setMaxHeaderSize(HttpLimits.HEADER_BYTES_MAX)
            .setMaxChunkSize(CHUNK_BYTES_MAX));
    this.onInput = onInput;
  }

  /** Reading continues until bytes arrive, which reveals a client that has disconnected. */
  void pause() {
    paused = true;
  }

  /** Must not be called while the decoder is delivering a message. */
  void resume(ChannelHandlerContext own) {
    paused = false;
    own.channel().config().setAutoRead(true);
    try {
      channelRead(own, Unpooled.EMPTY_BUFFER);
    } catch (Exception e) {
      own.fireExceptionCaught(e);
    }
  }

  boolean hasUnreadBytes() {
    return actualReadableBytes() > 0;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Exception {
    if (paused) {
      context.channel().config().setAutoRead(false);
    } else {
      onInput.run();
      super.decode(context, in, out);
    }
  }

  /** The superclass would ask for more bytes after a read that produced no message. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (paused) {
      discardSomeReadBytes();
      context.fireChannelReadComplete();
    } else {
      super.channelReadComplete(context);
    }
  }
}
