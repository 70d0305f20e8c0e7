package dev.funes.io;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Memory outside the heap through which batches go to their files. Where Linux allows, it is one
 * huge page, from which a disk takes them in one piece. One thread.
 */
public final class WriteBuffer {
  /** A huge page of the usual kind, and an entry of the usual size. */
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

  /** Writes the next bytes to a position of a file, each time from the start of the buffer. */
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
