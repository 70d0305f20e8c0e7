package dev.funes.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** The content of an object that is being stored. */
@FunctionalInterface
public interface ByteSource {

  /** Fills the remainder of the buffer with the bytes that start at a position. */
  void read(long position, ByteBuffer into) throws IOException;

  static ByteSource of(byte[] content) {
    return (position, into) -> into.put(content, Math.toIntExact(position), into.remaining());
  }

  static ByteSource of(FileChannel file) {
    return (position, into) -> {
      for (long at = position; into.hasRemaining(); ) {
        int count = file.read(into, at);
        if (count < 0) {
          throw new EOFException("the file ends at byte " + at);
        }
        at += count;
      }
    };
  }
}
