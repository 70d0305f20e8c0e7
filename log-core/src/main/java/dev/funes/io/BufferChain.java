package dev.funes.io;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Reads a sequence of buffers from the front as one run of bytes, without copying. Not thread-safe.
 */
public final class BufferChain {
  private final Iterator<ByteBuffer> rest;
  private ByteBuffer current = ByteBuffer.allocate(0);

  /**
   * @param buffers each is read from position to limit, and is not modified
   */
  public BufferChain(List<ByteBuffer> buffers) {
    this.rest = buffers.iterator();
  }

  public static int sizeBytes(List<ByteBuffer> buffers) {
    int bytes = 0;
    for (ByteBuffer each : buffers) {
      bytes += each.remaining();
    }
    return bytes;
  }

  /**
   * Consumes the next bytes, and returns them as non-empty slices.
   *
   * @throws java.util.NoSuchElementException if fewer remain
   */
  public List<ByteBuffer> take(int bytes) {
    List<ByteBuffer> taken = new ArrayList<>();
    int left = bytes;
    while (left > 0) {
      while (!current.hasRemaining()) {
        current = rest.next().slice();
      }
      int step = Math.min(left, current.remaining());
      taken.add(current.slice(current.position(), step));
      current.position(current.position() + step);
      left -= step;
    }
    return taken;
  }
}
