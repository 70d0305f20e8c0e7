package dev.funes.kafka.transport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a connection into length-prefixed frames. Unless the node has reserved its
 * memory, it allocates a frame only when all of its bytes have arrived, so a length field alone
 * costs nothing. Not thread-safe.
 */
final class KafkaFrameDecoder {
  static final int KEY_AND_VERSION_BYTES = 2 * Short.BYTES;

  private final Deque<ByteBuf> received = new ArrayDeque<>();
  private long receivedBytes;
  private long capacityBytes;
  private @Nullable Integer length;
  private @Nullable FrameHeader header;
  private @Nullable ByteBuffer allocated;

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

  /** Collects the frame with this header in its final array from now on. */
  void allocate(FrameHeader next) {
    if (allocated == null) {
      allocated =
          ByteBuffer.allocate(next.length()).putShort(next.apiKey()).putShort(next.version());
    }
    drainTo(allocated);
  }

  boolean hasFrame() {
    FrameHeader next = header();
    int collected = allocated == null ? KEY_AND_VERSION_BYTES : allocated.position();
    return next != null && receivedBytes + collected >= next.length();
  }

  /** Removes the complete frame with this header, and returns it in an array of its own. */
  ByteBuffer take(FrameHeader next) {
    allocate(next);
    ByteBuffer frame = Objects.requireNonNull(allocated);
    endFrame();
    return frame.rewind();
  }

  /** The bytes after this call belong to the next frame. */
  void endFrame() {
    length = null;
    header = null;
    allocated = null;
  }

  void release() {
    received.forEach(ByteBuf::release);
    received.clear();
    allocated = null;
    receivedBytes = 0;
    capacityBytes = 0;
  }

  private ByteBuffer read(int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    drainTo(bytes);
    return bytes.rewind();
  }

  /** Moves as many of the received bytes as fit. */
  void drainTo(ByteBuffer target) {
    while (target.hasRemaining() && !received.isEmpty()) {
      ByteBuf first = received.element();
      int part = Math.min(target.remaining(), first.readableBytes());
      first.readBytes(target.array(), target.arrayOffset() + target.position(), part);
      target.position(target.position() + part);
      receivedBytes -= part;
      if (!first.isReadable()) {
        capacityBytes -= first.capacity();
        received.remove().release();
      }
    }
  }
}
