package dev.funes.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** A parser under test. An implementation lives in the package of the parser that it calls. */
public interface FuzzTarget {
  /** The name by which a run selects this target. */
  default String name() {
    return getClass().getSimpleName().replace("Target", "").toLowerCase(Locale.ROOT);
  }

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

  static List<byte[]> utf8(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
  }

  /** The text before the first NUL. */
  static String head(byte[] input) {
    return new String(input, 0, headLength(input), UTF_8);
  }

  /** The bytes after the first NUL. */
  static byte[] tail(byte[] input) {
    return Arrays.copyOfRange(input, Math.min(headLength(input) + 1, input.length), input.length);
  }

  private static int headLength(byte[] input) {
    int length = 0;
    while (length < input.length && input[length] != 0) {
      length++;
    }
    return length;
  }
}
