package dev.funes.kafka.transport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a connection into length-prefixed frames. It allocates a frame only when all
 * of its bytes have arrived, so a length field alone costs nothing. Not thread-safe.
 */
final class KafkaFrameDecoder {
  private static final int KEY_AND_VERSION_BYTES = 2 * Short.BYTES;

  private final Deque<ByteBuf> received = new ArrayDeque<>();
  private long receivedBytes;
  private long capacityBytes;
  private @Nullable Integer length;
  private @Nullable FrameHeader header;

  /** Takes ownership of the buffer. Small reads are merged, so they do not hold a buffer each. */
  void add(ByteBuf bytes) {
    receivedBytes += bytes.readableBytes();
    ByteBuf last = received.peekLast();
    if (last != null && last.isWritable(bytes.readableBytes())) {
      last.writeBytes(bytes);
      bytes.release();
    } else {
      capacityBytes += bytes.capacity();
      received.add(bytes);
    }
  }

  /** The memory of the buffers that it holds. */
  long capacityBytes() {
    return capacityBytes;
  }

  /** The header of the next frame; null until it has arrived or its length is known to be bad. */
  @Nullable FrameHeader header() {
    if (length == null && receivedBytes >= Integer.BYTES) {
      length = read(Integer.BYTES).getInt();
    }
    if (header == null && length != null) {
      if (!FrameHeader.isValidLength(length)) {
        header = new FrameHeader(length, (short) -1, (short) -1);
      } else if (receivedBytes >= KEY_AND_VERSION_BYTES) {
        ByteBuffer start = read(KEY_AND_VERSION_BYTES);
        header = new FrameHeader(length, start.getShort(), start.getShort());
      }
    }
    return header;
  }

  boolean hasFrame() {
    FrameHeader next = header();
    return next != null && receivedBytes + KEY_AND_VERSION_BYTES >= next.length();
  }

  /** Removes the complete frame with this header, and returns it in an array of its own. */
  ByteBuffer take(FrameHeader next) {
    ByteBuffer frame =
        ByteBuffer.allocate(next.length()).putShort(next.apiKey()).putShort(next.version());
    length = null;
    header = null;
    return fill(frame);
  }

  void release() {
    received.forEach(ByteBuf::release);
    received.clear();
    receivedBytes = 0;
    capacityBytes = 0;
  }

  private ByteBuffer read(int count) {
    return fill(ByteBuffer.allocate(count));
  }

  private ByteBuffer fill(ByteBuffer target) {
    receivedBytes -= target.remaining();
    for (int filled = target.position(); filled < target.limit(); ) {
      ByteBuf first = received.element();
      int part = Math.min(target.limit() - filled, first.readableBytes());
      first.readBytes(target.array(), target.arrayOffset() + filled, part);
      filled += part;
      if (!first.isReadable()) {
        capacityBytes -= first.capacity();
        received.remove().release();
      }
    }
    return target.rewind();
  }
}
