package dev.funes.fuzz;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/** A parser under test. An implementation lives in the package of the parser that it calls. */
public interface FuzzTarget {
  /**
   * Returns valid inputs to start from.
   *
   * @param node the data directory of a node
   */
  List<byte[]> seeds(Path node) throws IOException;

  /** Parses any input, and throws only for a bug. It may repair a checksum in place first. */
  void parse(byte[] input) throws IOException;

  /** Stores the CRC-32C of a range, so that a mutated input gets past the checksum. */
  static void putChecksum(byte[] input, int position, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(input, from, to - from);
    ByteBuffer.wrap(input).putInt(position, (int) crc.getValue());
  }

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
