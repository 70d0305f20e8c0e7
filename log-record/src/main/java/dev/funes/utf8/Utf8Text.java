package dev.funes.utf8;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;

/** Decodes the files that users save, which must be UTF-8. Stateless. */
public final class Utf8Text {
  private static final String MARK = "\uFEFF";
  private static final byte[] MARK_BYTES = MARK.getBytes(UTF_8);

  private Utf8Text() {}

  /**
   * Returns the text with a line feed for every line break, and without byte order marks. Any line
   * may start with one, because files get concatenated.
   *
   * @throws NotUtf8Exception also for a zero byte, so that UTF-16 is never misread
   */
  public static String decode(byte[] file) throws NotUtf8Exception {
    CharBuffer decoded = CharBuffer.allocate(file.length);
    boolean isMalformed = UTF_8.newDecoder().decode(ByteBuffer.wrap(file), decoded, true).isError();
    String text = decoded.flip().toString().replaceAll("\r\n?", "\n");
    int zero = text.indexOf(0);
    if (isMalformed || zero >= 0) {
      String before = zero < 0 ? text : text.substring(0, zero);
      throw new NotUtf8Exception(1 + before.chars().filter(each -> each == '\n').count());
    }
    return text.replaceAll("(?md)^" + MARK + "+", "");
  }

  /** For text that a protocol has decoded. */
  public static String withoutMark(String text) {
    return text.startsWith(MARK) ? text.substring(1) : text;
  }

  /** The length of the byte order mark at the start of a range, or 0. */
  public static int markLength(byte[] bytes, int from, int to) {
    int length = MARK_BYTES.length;
    return Arrays.equals(bytes, from, Math.min(to, from + length), MARK_BYTES, 0, length)
        ? length
        : 0;
  }
}
