package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import dev.funes.broker.quota.SpoolAccount;
import dev.funes.broker.quota.SpooledBody;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Joins the frames of one channel to commands. Memory grows only with the bytes that arrive. */
final class CommandAssembler {
  /** An estimate for the objects around a command, however small it is. */
  private static final int OVERHEAD_BYTES = 256;

  private static final byte[] EMPTY = new byte[0];

  private final int bodyBytesMax;
  private @Nullable WireReader publish;
  private @Nullable ContentHeader header;
  private byte[] body = EMPTY;
  private @Nullable SpooledBody spooled;
  private long missingBytes;
  private int frameBytes;

  CommandAssembler(int bodyBytesMax) {
    this.bodyBytesMax = bodyBytesMax;
  }

  /** Returns the command that the frame completes, if any. */
  @Nullable AmqpCommand add(AmqpFrame frame) {
    byte[] payload = frame.payload();
    if (missingBytes > 0) {
      expect(frame, AmqpFrame.BODY, "content body");
      return addBody(payload);
    }
    if (publish != null) {
      expect(frame, AmqpFrame.HEADER, "content header");
      header = ContentHeader.read(payload);
      frameBytes += payload.length;
      missingBytes = header.bodyBytes();
      // A message that is too large fails at once, and its body is skipped.
      return missingBytes == 0 || missingBytes > bodyBytesMax ? complete() : null;
    }
    if (frame.type() == AmqpFrame.BODY && payload.length == 0) {
      return null; // Some clients send this for an empty body.
    }
    expect(frame, AmqpFrame.METHOD, "method");
    WireReader fields = new WireReader(payload);
    AmqpMethod method = AmqpMethod.read(fields);
    if (method != AmqpMethod.BASIC_PUBLISH) {
      return new AmqpCommand(method, fields, null, payload.length + OVERHEAD_BYTES);
    }
    publish = fields;
    frameBytes = payload.length;
    return null;
  }

  /** The declared size of the body that is incomplete; 0 if there is none. */
  long incomingBodyBytes() {
    return header == null ? 0 : header.bodyBytes();
  }

  boolean isSpooling() {
    return spooled != null;
  }

  /** Collects the body that is incomplete in the spool from now on. */
  void spool(SpoolAccount account) {
    spooled = new SpooledBody(account);
    spooled.add(Arrays.copyOf(body, (int) (incomingBodyBytes() - missingBytes)));
    body = EMPTY;
  }

  int heapBytes() {
    return frameBytes + body.length + (spooled == null ? 0 : spooled.heapBytes());
  }

  void clear() {
    if (spooled != null) {
      spooled.close();
      spooled = null;
    }
    publish = null;
    header = null;
    body = EMPTY;
    frameBytes = 0;
  }

  private @Nullable AmqpCommand addBody(byte[] part) {
    if (part.length > missingBytes) {
      throw ReplyCode.FRAME_ERROR.error("a content body is larger than its header declares");
    }
    missingBytes -= part.length;
    if (header == null) {
      return null;
    }
    int end = (int) (header.bodyBytes() - missingBytes);
    if (spooled != null) {
      spooled.add(part);
    } else if (end == part.length) {
      body = part;
    } else {
      if (end > body.length) {
        body = Arrays.copyOf(body, (int) Math.min(header.bodyBytes(), 2L * end));
      }
      System.arraycopy(part, 0, body, end - part.length, part.length);
    }
    return missingBytes == 0 ? complete() : null;
  }

  private AmqpCommand complete() {
    AmqpCommand command =
        new AmqpCommand(
            AmqpMethod.BASIC_PUBLISH,
            Objects.requireNonNull(publish),
            new AmqpCommand.Content(Objects.requireNonNull(header), body),
            heapBytes() + OVERHEAD_BYTES,
            spooled);
    spooled = null;
    clear();
    return command;
  }

  private static void expect(AmqpFrame frame, int type, String name) {
    if (frame.type() != type) {
      throw ReplyCode.UNEXPECTED_FRAME.error(
          "expected a %s frame on channel %d, got one of type %d"
              .formatted(name, frame.channel(), frame.type()));
    }
  }
}
