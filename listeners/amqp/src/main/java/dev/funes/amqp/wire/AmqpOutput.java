package dev.funes.amqp.wire;

import dev.funes.listener.SocketOutput;
import org.jspecify.annotations.Nullable;

/** Writes the AMQP frames of a connection. */
public final class AmqpOutput extends SocketOutput {
  private volatile int frameBytesMax;

  public AmqpOutput(Context context, int frameBytesMax) {
    super(context);
    this.frameBytesMax = frameBytesMax;
  }

  public int frameBytesMax() {
    return frameBytesMax;
  }

  public void limitFrames(int bytesMax) {
    frameBytesMax = bytesMax;
  }

  /** Sends {@code connection.close} or its response. Other frames are dropped after that. */
  public void sendLast(WireWriter method) {
    writeLast(buffer -> AmqpFrame.write(buffer, AmqpFrame.METHOD, 0, method));
  }

  public void send(int channel, WireWriter method) {
    write(channel, AmqpFrame.METHOD, method, null, new byte[0], true);
  }

  /** Sends a message in response to a command. */
  public void send(int channel, WireWriter method, WireWriter header, byte[] body) {
    write(channel, AmqpFrame.METHOD, method, header, body, true);
  }

  /** Sends a message to a consumer. */
  public void deliver(int channel, WireWriter method, WireWriter header, byte[] body) {
    write(channel, AmqpFrame.METHOD, method, header, body, false);
  }

  public void heartbeat() {
    write(0, AmqpFrame.HEARTBEAT, new WireWriter(), null, new byte[0], true);
  }

  private void write(
      int channel,
      int type,
      WireWriter first,
      @Nullable WireWriter header,
      byte[] body,
      boolean isResponse) {
    write(
        isLarge(body) ? 0 : body.length,
        isResponse,
        buffer -> {
          AmqpFrame.write(buffer, type, channel, first);
          if (header != null) {
            AmqpFrame.write(buffer, AmqpFrame.HEADER, channel, header);
          }
        });
    if (body.length > 0) {
      writeBody(
          body,
          isResponse,
          (out, bytes, from, to) ->
              AmqpFrame.writeBody(out, channel, bytes, from, to, frameBytesMax));
    }
  }
}
