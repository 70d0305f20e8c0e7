package dev.funes.kafka.log;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory for the batches of one fetch response. Batches are copied once, from the segment into
 * a pooled direct buffer that the socket reads. Not thread-safe.
 */
final class FetchBuffers {
  /** Less than this is cheaper to copy into the frame than to send as a separate buffer. */
  private static final int DIRECT_BYTES_MIN = 4 << 10;

  private final List<ByteBuf> pooled = new ArrayList<>();

  ByteBuffer allocate(int bytes) {
    if (bytes < DIRECT_BYTES_MIN) {
      return ByteBuffer.allocate(bytes);
    }
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(bytes, bytes);
    pooled.add(buffer);
    return buffer.nioBuffer(0, bytes);
  }

  void release() {
    pooled.forEach(ByteBuf::release);
    pooled.clear();
  }
}
