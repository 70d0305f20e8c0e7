package dev.funes.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes a batch at the current position of a segment file. */
@FunctionalInterface
interface BatchWriter {
  BatchWriter TO_CHANNEL =
      (channel, parts) -> {
        for (ByteBuffer part : parts) { // The last part of a filler is empty.
          while (part.hasRemaining()) {
            channel.write(parts);
          }
        }
      };

  /**
   * Writes all parts in order.
   *
   * @throws IOException if the disk is full or fails, which may leave a partial write
   */
  void write(FileChannel channel, ByteBuffer[] parts) throws IOException;
}
