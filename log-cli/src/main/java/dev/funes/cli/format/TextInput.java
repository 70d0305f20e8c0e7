package dev.funes.cli.format;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a text file as UTF-8, however it was saved: a byte order mark is dropped, and UTF-16 and
 * UTF-32 are converted. Any other input passes through unchanged.
 *
 * <p>Detection happens on the first read and takes only the bytes that it needs, so a short line
 * from a pipe or a terminal is not held back.
 */
public final class TextInput extends InputStream {
  /** What the input holds. It decides what UTF-16 or UTF-32 without a byte order mark means. */
  public enum Content {
    /** JSON has no zero bytes, so they identify the encoding. */
    JSON,
    /** Lines may have zero bytes. Input that looks like UTF-16 is ambiguous and is rejected. */
    LINES,
    /** One value, often binary. Only a byte order mark makes it text. */
    VALUE
  }

  /** In a signature, any byte that is common in text. */
  private static final int TEXT = -1;

  private static final int SIGNATURE_BYTES_MAX = 8;

  private record Signature(Charset charset, List<Integer> bytes) {
    Signature(Charset charset, Integer... bytes) {
      this(charset, List.of(bytes));
    }
  }

  // UTF-32LE comes before UTF-16LE, whose signature is a prefix of it.
  private static final List<Signature> MARKS =
      List.of(
          new Signature(UTF_8, 0xEF, 0xBB, 0xBF),
          new Signature(UTF_32LE, 0xFF, 0xFE, 0, 0),
          new Signature(UTF_32BE, 0, 0, 0xFE, 0xFF),
          new Signature(UTF_16LE, 0xFF, 0xFE),
          new Signature(UTF_16BE, 0xFE, 0xFF));
  private static final List<Signature> UNMARKED_JSON =
      List.of(
          new Signature(UTF_32LE, TEXT, 0, 0, 0),
          new Signature(UTF_32BE, 0, 0, 0, TEXT),
          new Signature(UTF_16LE, TEXT, 0),
          new Signature(UTF_16BE, 0, TEXT));
  private static final List<Signature> UNMARKED_LINES =
      List.of(
          new Signature(UTF_16LE, TEXT, 0, TEXT, 0, TEXT, 0, TEXT, 0),
          new Signature(UTF_16BE, 0, TEXT, 0, TEXT, 0, TEXT, 0, TEXT));

  private final InputStream in;
  private final Content content;
  private final byte[] head = new byte[SIGNATURE_BYTES_MAX];
  private int headLength;
  private boolean ended; // A terminal reports the end of input only once.
  private @Nullable InputStream text;

  /** Wraps a stream. Reads throw {@link BadInputException} if the encoding is broken. */
  public TextInput(InputStream in, Content content) {
    this.in = in;
    this.content = content;
  }

  @Override
  public int read() throws IOException {
    return text().read();
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    return text().read(bytes, from, length);
  }

  private InputStream text() throws IOException {
    if (text == null) {
      Signature mark = find(MARKS);
      Charset charset = mark == null ? unmarkedCharset() : mark.charset();
      int skipped = mark == null ? 0 : mark.bytes().size();
      InputStream start = new ByteArrayInputStream(head, skipped, headLength - skipped);
      InputStream all = ended ? start : new SequenceInputStream(start, in);
      text = charset.equals(UTF_8) ? all : new Utf8Transcoder(all, charset);
    }
    return text;
  }

  private Charset unmarkedCharset() throws IOException {
    Signature unmarked =
        switch (content) {
          case JSON -> find(UNMARKED_JSON);
          case LINES -> find(UNMARKED_LINES);
          case VALUE -> null;
        };
    if (unmarked != null && content == Content.LINES) {
      throw new BadInputException(
          1,
          "the input looks like %1$s without a byte order mark; convert it with 'iconv -f %1$s -t UTF-8', or keep its bytes with --raw"
              .formatted(unmarked.charset()));
    }
    return unmarked == null ? UTF_8 : unmarked.charset();
  }

  private @Nullable Signature find(List<Signature> signatures) throws IOException {
    for (Signature signature : signatures) {
      if (startsWith(signature.bytes())) {
        return signature;
      }
    }
    return null;
  }

  private boolean startsWith(List<Integer> expected) throws IOException {
    for (int at = 0; at < expected.size(); at++) {
      int b = peek(at);
      boolean isText = b >= ' ' || b == '\t' || b == '\r' || b == '\n';
      if (expected.get(at) == TEXT ? !isText : expected.get(at) != b) {
        return false;
      }
    }
    return true;
  }

  /** Returns a byte of the head, or -1 past the end of the input. */
  private int peek(int at) throws IOException {
    while (at >= headLength && !ended) {
      int read = in.read(head, headLength, head.length - headLength);
      ended = read < 0;
      headLength += Math.max(read, 0);
    }
    return at < headLength ? Byte.toUnsignedInt(head[at]) : -1;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
