package dev.funes.stomp.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.listener.SocketOutput;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the STOMP frames of a connection. */
public final class FrameWriter extends SocketOutput {
  private StompVersion version = StompVersion.V1_2;

  public FrameWriter(Context context) {
    super(context);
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
    if (isLarge(body)) {
      writeDelivery(head(StompCommand.MESSAGE, headers, body).getBytes(UTF_8), body, new byte[1]);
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
    out.writeCharSequence(head(command, headers, body), UTF_8);
    if (body != null) {
      out.writeBytes(body);
    }
    out.writeByte(0);
  }

  private String head(StompCommand command, Map<String, String> headers, byte @Nullable [] body) {
    StompVersion escapes = command == StompCommand.CONNECTED ? StompVersion.V1_0 : version;
    StringBuilder head = new StringBuilder(command.name()).append('\n');
    headers.forEach((name, value) -> {
      if (canWrite(name, value)) {
        escapes.appendEscaped(name, head);
        escapes.appendEscaped(value, head.append(':'));
        head.append('\n');
      }
    });
    if (body != null) {
      head.append("content-length:").append(body.length).append('\n');
    }
    return head.append('\n').toString();
  }
}
