package dev.funes.schema;

import org.jspecify.annotations.Nullable;

/** Makes text from schemas, values and libraries safe to show in a log or a terminal. */
public final class SafeText {
  private static final int LINE_CHARS_MAX = 400;
  private static final int QUOTE_CHARS_MAX = 80;

  private SafeText() {}

  /** One line of limited length, without control characters. */
  public static String line(String text) {
    return shorten(text, LINE_CHARS_MAX).replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]+", " ");
  }

  /** A name or value, short enough to be part of a message. */
  public static String brief(@Nullable Object value) {
    return shorten(String.valueOf(value), QUOTE_CHARS_MAX);
  }

  /** The message of a library's exception, in the style of our own. */
  public static String of(Exception failure) {
    String text = failure.getMessage();
    return text == null || text.isBlank() ? "malformed input" : sentence(text);
  }

  /** Starts {@code text} in lower case, and removes its final period. */
  public static String sentence(String text) {
    String line = line(text).strip();
    if (line.length() > 1 && Character.isLowerCase(line.charAt(1))) {
      line = Character.toLowerCase(line.charAt(0)) + line.substring(1);
    }
    return line.endsWith(".") && !line.endsWith("..") ? line.substring(0, line.length() - 1) : line;
  }

  // Keeps both ends, because libraries put the cause after the value that they quote.
  private static String shorten(String text, int charsMax) {
    return text.length() <= charsMax
        ? text
        : text.substring(0, charsMax / 2)
            + "..."
            + text.substring(text.length() - charsMax / 2 + 3);
  }
}
