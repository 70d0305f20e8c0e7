package dev.funes.amqp.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/** The bytes that a connection has received and not read yet. Not thread-safe. */
public final class AmqpInput {
  private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};

  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

  /** The bytes with which a connection of AMQP 0-9-1 starts. */
  public static ByteBuf protocolHeader() {
    return Unpooled.copiedBuffer(PROTOCOL_HEADER);
  }

  /** Takes ownership of the buffer. */
  public void add(ByteBuf more) {
    bytes = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(more.alloc(), bytes, more);
  }

  public boolean hasProtocolHeader() {
    return bytes.readableBytes() >= PROTOCOL_HEADER.length;
  }

  /** Returns false if the header is that of another protocol. */
  public boolean readProtocolHeader() {
    return bytes.readSlice(PROTOCOL_HEADER.length).equals(protocolHeader());
  }

  /** See {@link AmqpFrame#read}. */
  public @Nullable AmqpFrame readFrame(int frameBytesMax) {
    return AmqpFrame.read(bytes, frameBytesMax);
  }

  /** Frees the memory of what has been read, so that an idle connection holds none. */
  public void compact() {
    if (bytes.isReadable()) {
      bytes.discardSomeReadBytes();
    } else {
      clear();
    }
  }

  public void clear() {
    bytes.release();
    bytes = Unpooled.EMPTY_BUFFER;
  }

  public int capacityBytes() {
    return bytes.capacity();
  }
}
