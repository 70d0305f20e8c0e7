package dev.funes.cli.top;

import org.jline.utils.WCWidth;

/** Measures, cuts and pads text in terminal columns. */
final class TerminalCells {
  private TerminalCells() {}

  static int width(String text) {
    return text.codePoints().map(TerminalCells::width).sum();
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
