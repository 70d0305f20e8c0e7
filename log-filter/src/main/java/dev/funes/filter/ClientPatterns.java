package dev.funes.filter;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/** Compiles the RE2 expressions of clients in bounded time and memory. Thread-safe. */
public final class ClientPatterns {
  private static final int CHARS_MAX = 16 << 10;

  /** An estimate can be too high, so up to this one the compiled size decides. */
  private static final int ESTIMATE_MAX = 10_000;

  private ClientPatterns() {}

  /**
   * Compiles an expression to at most this many instructions.
   *
   * @throws PatternSyntaxException if it is invalid
   * @throws IllegalArgumentException with a one-line message if it exceeds a limit
   */
  public static Pattern compile(String regex, int sizeMax) {
    if (regex.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "the regular expression has more than " + CHARS_MAX + " characters");
    }
    long size = PatternSize.of(regex);
    if (size <= ESTIMATE_MAX) {
      Pattern pattern = Pattern.compile(regex);
      size = pattern.programSize();
      if (size <= sizeMax) {
        return pattern;
      }
    }
    throw new IllegalArgumentException(
        "the regular expression compiles to %d instructions; the limit is %d"
            .formatted(size, sizeMax));
  }
}
