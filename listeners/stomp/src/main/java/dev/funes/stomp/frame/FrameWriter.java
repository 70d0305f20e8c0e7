package dev.funes.stomp.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.listener.SocketOutput;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the STOMP frames of a connection. */
public final class FrameWriter extends SocketOutput {
  private StompVersion version = StompVersion.V1_2;

  public FrameWriter(Channel socket, Runnable drained) {
    super(socket, drained);
  }

  public void use(StompVersion agreed) {
    version = agreed;
  }

  /** False if no header of the connection's version can hold this name and value. */
  public boolean canWrite(String name, String value) {
    return version.canWrite(name)
        && version.canWrite(value)
        && (version != StompVersion.V1_0 || name.indexOf(':') < 0);
  }

  public void respond(StompCommand command, Map<String, String> headers) {
    write(0, true, out -> encode(command, headers, null, out));
  }

  public void deliver(Map<String, String> headers, byte[] body) {
    if (isLarge(body) && isByteStream()) {
      write(0, false, out -> encodeHead(StompCommand.MESSAGE, headers, body, out));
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
    encodeHead(command, headers, body, out);
    if (body != null) {
      out.writeBytes(body);
    }
    out.writeByte(0);
  }

  private void encodeHead(
      StompCommand command, Map<String, String> headers, byte @Nullable [] body, ByteBuf out) {
    StompVersion escapes = command == StompCommand.CONNECTED ? StompVersion.V1_0 : version;
    StringBuilder head = new StringBuilder(command.name()).append('\n');
    headers.forEach(
        (name, value) -> {
          if (canWrite(name, value)) {
            escapes.appendEscaped(name, head);
            escapes.appendEscaped(value, head.append(':'));
            head.append('\n');
          }
        });
    if (body != null) {
      head.append("content-length:").append(body.length).append('\n');
    }
    out.writeCharSequence(head.append('\n'), UTF_8);
  }
}
