package dev.funes.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;

/** Reads what {@link CompactOutput} wrote; throws IllegalArgumentException for anything else. */
final class CompactInput {
  private static final int BITS_MAX = 63;

  private final ByteBuffer in;
  private final List<String> texts = new ArrayList<>();

  CompactInput(byte[] bytes) {
    this.in = ByteBuffer.wrap(bytes);
  }

  long number() {
    long number = 0;
    for (int shift = 0; shift <= BITS_MAX; shift += 7) {
      need(1);
      byte next = in.get();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
    throw new IllegalArgumentException("varint exceeds 64 bits at position " + in.position());
  }

  /** Reads a number from 0 to {@code max}. */
  int range(int max) {
    long number = number();
    if (number < 0 || number > max) {
      throw new IllegalArgumentException("expected 0 to " + max + ", was " + number);
    }
    return (int) number;
  }

  /**
   * Reads a count of items of at least {@code bytesEach} bytes. It is checked against the remaining
   * input, so a corrupt count cannot cause a large allocation.
   */
  int count(int bytesEach) {
    return range(in.remaining() / bytesEach);
  }

  String text() {
    int known = range(texts.size());
    if (known > 0) {
      return texts.get(known - 1);
    }
    ByteBuffer utf8 = ByteBuffer.wrap(block());
    try {
      String text = UTF_8.newDecoder().decode(utf8).toString();
      texts.add(text);
      return text;
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("string is not valid UTF-8", e);
    }
  }

  byte[] block() {
    int length = range(in.remaining());
    need(length);
    byte[] block = new byte[length];
    in.get(block);
    return block;
  }

  void end() {
    if (in.hasRemaining()) {
      throw new IllegalArgumentException(in.remaining() + " unexpected trailing bytes");
    }
  }

  private void need(int bytes) {
    if (in.remaining() < bytes) {
      throw new IllegalArgumentException(
          "expected " + bytes + " bytes at " + in.position() + ", had " + in.remaining());
    }
  }
}
