package dev.funes.broker;

/** Decides which characters from a client are safe on one line of a log or a terminal. */
public final class PrintableText {
  private PrintableText() {}

  public static boolean isPrintable(int c) {
    boolean breaksOrReordersLines = (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
    // Every invalid byte decodes to U+FFFD, so different names would become the same.
    boolean invalid = c == 0xfffd || Character.getType(c) == Character.SURROGATE;
    return !Character.isISOControl(c) && !breaksOrReordersLines && !invalid;
  }

  /** Truncates the text, and replaces what is not printable with question marks. */
  public static String of(String text, int lengthMax) {
    int length = Math.min(text.length(), lengthMax);
    StringBuilder printable = new StringBuilder(length);
    text.substring(0, length)
        .codePoints()
        .forEach(c -> printable.appendCodePoint(isPrintable(c) ? c : '?'));
    return printable.toString();
  }
}
