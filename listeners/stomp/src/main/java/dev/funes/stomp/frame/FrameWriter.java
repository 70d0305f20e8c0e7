package dev.funes.stomp.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.listener.SocketOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.stomp.DefaultStompFrame;
import io.netty.handler.codec.stomp.DefaultStompHeadersSubframe;
import io.netty.handler.codec.stomp.StompCommand;
import io.netty.handler.codec.stomp.StompHeadersSubframe;
import io.netty.handler.codec.stomp.StompSubframeEncoder;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the STOMP frames of a connection. */
public final class FrameWriter extends SocketOutput {
  private final Channel socket;
  private final Encoder encoder = new Encoder();
  private boolean escapesCarriageReturn = true;

  public FrameWriter(Channel socket, Runnable drained) {
    super(socket, drained);
    this.socket = socket;
  }

  /** STOMP 1.1 has no escape sequence for a carriage return. */
  public void useVersion11() {
    escapesCarriageReturn = false;
  }

  /** False if no header of the connection's version can hold this text. */
  public boolean canWrite(String text) {
    return text.indexOf(0) < 0 && (escapesCarriageReturn || text.indexOf('\r') < 0);
  }

  public void respond(StompCommand command, Map<String, String> headers) {
    write(0, true, out -> encode(command, headers, null, out));
  }

  public void deliver(Map<String, String> headers, byte[] body) {
    if (isLarge(body) && isByteStream()) {
      var head = new DefaultStompHeadersSubframe(StompCommand.MESSAGE);
      addHeaders(head, headers, body);
      write(0, false, out -> encoder.append(socket.pipeline().lastContext(), head, out));
      writeBody(body, false, BodyFraming.NONE);
      write(0, false, out -> out.writeByte(0));
    } else {
      write(body.length, false, out -> encode(StompCommand.MESSAGE, headers, body, out));
    }
  }

  /** Sends an ERROR frame. Other frames are dropped after that. */
  public void error(Map<String, String> headers, String text) {
    writeLast(out -> encode(StompCommand.ERROR, headers, text.getBytes(UTF_8), out));
  }

  public void heartbeat() {
    write(0, true, out -> out.writeByte('\n'));
  }

  private void encode(
      StompCommand command, Map<String, String> headers, byte @Nullable [] body, ByteBuf out) {
    var frame =
        new DefaultStompFrame(
            command, body == null ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
    addHeaders(frame, headers, body);
    encoder.append(socket.pipeline().lastContext(), frame, out);
  }

  private void addHeaders(
      StompHeadersSubframe frame, Map<String, String> headers, byte @Nullable [] body) {
    headers.forEach(
        (name, value) -> {
          if (canWrite(name) && canWrite(value)) {
            frame.headers().add(name, value);
          }
        });
    if (body != null) {
      frame.headers().addInt("content-length", body.length);
    }
  }

  /** Netty's encoder outside the pipeline, so that the frames of one turn share a buffer. */
  private static final class Encoder extends StompSubframeEncoder {
    void append(ChannelHandlerContext context, StompHeadersSubframe frame, ByteBuf out) {
      List<Object> encoded = new ArrayList<>(1);
      try {
        encode(context, frame, encoded);
        out.writeBytes((ByteBuf) encoded.getFirst());
      } catch (Exception e) {
        throw new IllegalStateException("cannot encode a " + frame.command() + " frame", e);
      } finally {
        encoded.forEach(ReferenceCountUtil::release);
      }
    }
  }
}
