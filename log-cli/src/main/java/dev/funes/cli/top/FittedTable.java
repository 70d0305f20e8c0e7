package dev.funes.cli.top;

import dev.funes.cli.common.Terminal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A table that fits a width: it drops columns, and then shortens the first one. */
final class FittedTable<T> {
  private static final String GAP = "  ";
  private static final int NAME_COLUMNS_MIN = 20;

  /**
   * One column.
   *
   * @param widthMin keeps the column in place while its numbers change; 0 for text, which is
   *     aligned to the left
   * @param importance the columns with the lowest are dropped first
   */
  record Column<T>(String heading, int widthMin, int importance, Function<T, String> cell) {}

  private record Filled(List<String> cells, int width, boolean alignRight, int importance) {}

  private final List<Column<T>> columns = new ArrayList<>();

  FittedTable(String heading, Function<T, String> name) {
    columns.add(new Column<>(heading, 0, Integer.MAX_VALUE, name));
  }

  void add(String heading, int widthMin, int importance, Function<T, String> cell) {
    columns.add(new Column<>(heading, widthMin, importance, cell));
  }

  /** The headings, and one line for each row. */
  List<String> lines(List<T> rows, int width) {
    List<Filled> rest = new ArrayList<>(columns.stream().map(each -> fill(each, rows)).toList());
    Filled name = rest.removeFirst();
    while (rest.size() > 1 && Math.min(name.width, NAME_COLUMNS_MIN) + width(rest) > width) {
      rest.remove(Collections.min(rest, Comparator.comparingInt(Filled::importance)));
    }
    int nameWidth = Math.clamp((long) width - width(rest), 1, name.width);
    List<String> lines = new ArrayList<>();
    for (int row = 0; row <= rows.size(); row++) {
      StringBuilder line =
          new StringBuilder(TerminalCells.pad(name.cells.get(row), nameWidth, false));
      for (Filled column : rest) {
        line.append(GAP)
            .append(TerminalCells.pad(column.cells.get(row), column.width, column.alignRight));
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }

  private Filled fill(Column<T> column, List<T> rows) {
    List<String> cells =
        Stream.concat(Stream.of(column.heading), rows.stream().map(column.cell))
            .map(Terminal::printable)
            .toList();
    int width = cells.stream().mapToInt(TerminalCells::width).reduce(column.widthMin, Math::max);
    return new Filled(cells, width, column.widthMin > 0, column.importance);
  }

  private static int width(List<Filled> columns) {
    return columns.stream().mapToInt(column -> GAP.length() + column.width).sum();
  }
}
