package dev.funes.cli.format;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/**
 * Converts a stream to UTF-8. Unlike a {@link java.io.Reader}, it delivers all the text before an
 * invalid sequence and then reports the line of that sequence.
 */
final class Utf8Transcoder extends InputStream {
  private static final int BUFFER_BYTES = 16 * 1024;

  private final InputStream in;
  private final CharsetDecoder decoder;
  private final ByteBuffer undecoded = ByteBuffer.allocate(BUFFER_BYTES);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES);
  private ByteBuffer converted = ByteBuffer.allocate(0);
  private long line = 1;
  private boolean ended;
  private boolean invalid;

  Utf8Transcoder(InputStream in, Charset charset) {
    this.in = in;
    this.decoder = charset.newDecoder();
  }

  @Override
  public int read() throws IOException {
    return fill() ? Byte.toUnsignedInt(converted.get()) : -1;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, converted.remaining());
    converted.get(bytes, from, count);
    return count;
  }

  /** Returns false at the end of the input. */
  private boolean fill() throws IOException {
    while (!converted.hasRemaining()) {
      if (invalid) {
        throw new BadInputException(
            line,
            "the input starts as " + decoder.charset() + " but is not valid in that encoding");
      }
      if (ended) {
        return false;
      }
      int read = in.read(undecoded.array(), undecoded.position(), undecoded.remaining());
      ended = read < 0;
      undecoded.position(undecoded.position() + Math.max(read, 0)).flip();
      invalid = decoder.decode(undecoded, chars.clear(), ended).isError();
      undecoded.compact();
      line += chars.flip().chars().filter(c -> c == '\n').count();
      converted = StandardCharsets.UTF_8.encode(chars);
    }
    return true;
  }
}
