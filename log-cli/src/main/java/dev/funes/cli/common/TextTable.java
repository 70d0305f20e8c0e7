package dev.funes.cli.common;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A text table whose columns fit their content. Numeric columns are right-aligned. */
public final class TextTable {
  private static final String GAP = "  ";
  private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9][0-9,.]*( [KMGT]?i?B)?");

  private record Column(int width, boolean numeric) {}

  private final List<String> headings;
  private final List<List<String>> rows = new ArrayList<>();

  /** An empty table with these headings. */
  public TextTable(String... headings) {
    this.headings = List.of(headings);
  }

  /** Adds a row with one cell for each heading. */
  public TextTable row(Object... cells) {
    if (cells.length != headings.size()) {
      throw new IllegalArgumentException(
          "expected " + headings.size() + " cells, was " + cells.length);
    }
    List<String> row = new ArrayList<>();
    for (Object cell : cells) {
      row.add(cell.toString());
    }
    rows.add(row);
    return this;
  }

  /** Prints the headings and the rows. */
  public void print(PrintWriter out) {
    List<Column> columns =
        IntStream.range(0, headings.size())
            .mapToObj(column -> new Column(width(column), isNumeric(column)))
            .toList();
    printRow(headings, columns, out);
    rows.forEach(row -> printRow(row, columns, out));
    out.flush();
  }

  private static void printRow(List<String> row, List<Column> columns, PrintWriter out) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < row.size(); column++) {
      String cell = row.get(column);
      String padding = " ".repeat(columns.get(column).width - cell.length());
      boolean right = columns.get(column).numeric;
      line.append(column == 0 ? "" : GAP).append(right ? padding + cell : cell + padding);
    }
    out.println(line.toString().stripTrailing());
  }

  private int width(int column) {
    int width = headings.get(column).length();
    for (List<String> row : rows) {
      width = Math.max(width, row.get(column).length());
    }
    return width;
  }

  private boolean isNumeric(int column) {
    for (List<String> row : rows) {
      String cell = row.get(column);
      if (!cell.equals("-") && !NUMBER.matcher(cell).matches()) {
        return false;
      }
    }
    return !rows.isEmpty();
  }
}
