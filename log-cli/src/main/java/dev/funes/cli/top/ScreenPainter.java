package dev.funes.cli.top;

import java.io.PrintWriter;
import java.util.List;

/** Draws frames on the alternate screen. It writes only the lines that have changed. */
final class ScreenPainter implements AutoCloseable {
  private static final String CSI = "\u001b[";

  // The alternate screen, without a cursor and without wrapping; and back.
  private static final String ENTER = CSI + "?1049h" + CSI + "?25l" + CSI + "?7l";
  private static final String LEAVE = CSI + "?7h" + CSI + "?25h" + CSI + "?1049l";

  private final PrintWriter out;
  private List<ScreenLayout.Line> painted = List.of();
  private int paintedWidth;

  ScreenPainter(PrintWriter out) {
    this.out = out;
    out.print(ENTER);
  }

  /** Returns false if the terminal is gone. */
  boolean paint(List<ScreenLayout.Line> lines, int width) {
    boolean resized = width != paintedWidth || lines.size() != painted.size();
    StringBuilder text = new StringBuilder();
    for (int row = 0; row < lines.size(); row++) {
      ScreenLayout.Line line = lines.get(row);
      if (resized || !line.equals(painted.get(row))) {
        // Padded instead of erased first, so that the line is never blank.
        text.append(CSI + (row + 1) + ";1H" + CSI + attributes(line.style()) + "m");
        text.append(TerminalCells.pad(line.text(), width, false)).append(CSI + "0m");
      }
    }
    painted = lines;
    paintedWidth = width;
    out.print(text);
    return !out.checkError();
  }

  @Override
  public void close() {
    out.print(LEAVE);
    out.flush();
  }

  private static String attributes(ScreenLayout.Style style) {
    return switch (style) {
      case PLAIN -> "0";
      case TITLE -> "1";
      case HEADING -> "7";
      case WARNING -> "1;31";
      case HINT -> "2";
    };
  }
}
