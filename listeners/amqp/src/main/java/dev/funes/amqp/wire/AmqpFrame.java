package dev.funes.amqp.wire;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** One frame of a connection. */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
public record AmqpFrame(int type, int channel, byte[] payload) {
  public static final int METHOD = 1;
  public static final int HEADER = 2;
  public static final int BODY = 3;
  public static final int HEARTBEAT = 8;

  /** The bytes of a frame that are not its payload. */
  public static final int OVERHEAD_BYTES = 8;

  private static final int PREFIX_BYTES = 7;
  private static final int END = 0xce;

  /**
   * Consumes the next frame; returns null if it has not arrived completely.
   *
   * @throws AmqpException if the frame is invalid, after which the input cannot be read further
   */
  public static @Nullable AmqpFrame read(ByteBuf in, int frameBytesMax) {
    if (in.readableBytes() < PREFIX_BYTES) {
      return null;
    }
    int start = in.readerIndex();
    int type = in.getUnsignedByte(start);
    long size = in.getUnsignedInt(start + 3);
    if (type != METHOD && type != HEADER && type != BODY && type != HEARTBEAT) {
      throw ReplyCode.FRAME_ERROR.error("unknown frame type " + type);
    }
    // As in RabbitMQ, the limit applies to the payload, because some clients read it that way.
    if (size > frameBytesMax) {
      throw ReplyCode.FRAME_ERROR.error(
          "a frame of %d bytes is larger than frame_max (%d)".formatted(size, frameBytesMax));
    }
    if (in.readableBytes() < size + OVERHEAD_BYTES) {
      return null;
    }
    int channel = in.getUnsignedShort(start + 1);
    byte[] payload = new byte[(int) size];
    in.skipBytes(PREFIX_BYTES).readBytes(payload);
    if (in.readUnsignedByte() != END) {
      throw ReplyCode.FRAME_ERROR.error("a frame does not end with the octet 0xce");
    }
    return new AmqpFrame(type, channel, payload);
  }

  public static void write(ByteBuf out, int type, int channel, WireWriter payload) {
    write(out, type, channel, payload.array(), 0, payload.size());
  }

  /** Writes a range of a body in as many frames as it needs. */
  public static void writeBody(
      ByteBuf out, int channel, byte[] body, int from, int to, int frameBytesMax) {
    int step = frameBytesMax - OVERHEAD_BYTES;
    for (int at = from; at < to; at += step) {
      write(out, BODY, channel, body, at, Math.min(step, to - at));
    }
  }

  private static void write(ByteBuf out, int type, int channel, byte[] bytes, int from, int size) {
    out.ensureWritable(size + OVERHEAD_BYTES);
    out.writeByte(type).writeShort(channel).writeInt(size);
    out.writeBytes(bytes, from, size).writeByte(END);
  }
}
