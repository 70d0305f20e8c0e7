package dev.funes.kafka.transport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a connection into length-prefixed frames. It allocates a frame only when all
 * of its bytes have arrived, never on the word of the length field. Not thread-safe.
 */
final class Frames {
  private static final int INCOMPLETE = -1;

  private final Queue<ByteBuf> received = new ArrayDeque<>();
  private long receivedBytes;
  private long length = INCOMPLETE;

  void add(ByteBuf bytes) {
    receivedBytes += bytes.readableBytes();
    received.add(bytes);
  }

  /** The unsigned length of the next frame; negative until its length field has arrived. */
  long nextLength() {
    if (length == INCOMPLETE && receivedBytes >= Integer.BYTES) {
      length = Integer.toUnsignedLong(read(Integer.BYTES).getInt());
    }
    return length;
  }

  boolean hasFrame() {
    return nextLength() >= 0 && receivedBytes >= length;
  }

  /** Returns the next frame in an array of its own; null if it is incomplete. */
  @Nullable ByteBuffer next() {
    if (!hasFrame()) {
      return null;
    }
    ByteBuffer frame = read((int) length);
    length = INCOMPLETE;
    return frame;
  }

  void release() {
    received.forEach(ByteBuf::release);
    received.clear();
    receivedBytes = 0;
  }

  private ByteBuffer read(int count) {
    byte[] bytes = new byte[count];
    for (int filled = 0; filled < count; ) {
      ByteBuf first = received.element();
      int part = Math.min(count - filled, first.readableBytes());
      first.readBytes(bytes, filled, part);
      filled += part;
      if (!first.isReadable()) {
        received.remove().release();
      }
    }
    receivedBytes -= count;
    return ByteBuffer.wrap(bytes);
  }
}
