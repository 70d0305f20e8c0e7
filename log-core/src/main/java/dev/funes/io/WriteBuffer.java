package dev.funes.io;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * An off-heap buffer for writing batches. Where Linux allows, it is one huge page, which the disk
 * can transfer as a contiguous range. Not thread-safe.
 */
public final class WriteBuffer {
  /** The size of a standard huge page, and of a typical full Raft entry. */
  static final int BYTES = 2 << 20;

  private final ByteBuffer buffer;
  private final boolean hugePage;

  public WriteBuffer() {
    MemorySegment memory = Arena.ofAuto().allocate(BYTES, BYTES);
    SystemCalls calls = SystemCalls.linked();
    this.hugePage = calls != null && calls.makeHugePages(memory);
    this.buffer = memory.asByteBuffer();
  }

  public boolean isHugePage() {
    return hugePage;
  }

  /**
   * Writes the source's next bytes at a file position. Each write starts at the aligned buffer
   * start.
   */
  public void write(BufferChain source, int bytes, FileChannel file, long position)
      throws IOException {
    for (int done = 0; done < bytes; done += buffer.limit()) {
      buffer.clear();
      source.take(Math.min(bytes - done, BYTES)).forEach(buffer::put);
      buffer.flip();
      while (buffer.hasRemaining()) {
        file.write(buffer, position + done + buffer.position());
      }
    }
  }
}
