package dev.funes.cli.top;

import org.jline.utils.WCWidth;

/** Makes text safe for a terminal, and measures it in columns. */
final class Cells {
  private Cells() {}

  /** Replaces the characters that a terminal acts on, or that reorder or hide text. */
  static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]", "?");
  }

  static int width(String text) {
    return text.codePoints().map(Cells::width).sum();
  }

  /** Shortens text that is too wide, and marks the cut with a tilde. */
  static String cut(String text, int columns) {
    if (width(text) <= columns) {
      return text;
    }
    int end = 0;
    for (int used = 0;
        used + width(text.codePointAt(end)) < columns;
        end = text.offsetByCodePoints(end, 1)) {
      used += width(text.codePointAt(end));
    }
    return columns > 0 ? text.substring(0, end) + "~" : "";
  }

  static String pad(String text, int columns, boolean alignRight) {
    String fitting = cut(text, columns);
    String padding = " ".repeat(columns - width(fitting));
    return alignRight ? padding + fitting : fitting + padding;
  }

  private static int width(int codePoint) {
    return Math.max(0, WCWidth.wcwidth(codePoint));
  }
}
