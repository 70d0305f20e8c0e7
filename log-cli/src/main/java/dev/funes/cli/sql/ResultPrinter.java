package dev.funes.cli.sql;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints a result so that neither a terminal nor a spreadsheet acts on its text, unless CSV is to
 * be exact.
 */
record ResultPrinter(ResultFile result, Writer out, boolean isExact, boolean isTerminal) {
  /** A longer cell is printed whole, but does not widen the other rows. */
  private static final int WIDTH_MAX = 80;

  private static final Pattern FORMULA =
      Pattern.compile("[\\t\\r\\n]|[\\s\\p{Z}\\p{C}]*[-=+@＝＋－＠]");
  private static final Pattern NUMBER =
      Pattern.compile("[-+](\\d++[.,]?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
  private static final Pattern NEEDS_QUOTES = Pattern.compile("[\",;\\t\\r\\n]|^$");
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
  private static final Pattern STRING_OR_NOT_JSON =
      Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")|(NaN|-?Infinity)|((?<!\\d)\\.)|\\s+");

  void print(ResultFormat format) throws IOException {
    switch (format) {
      case TABLE -> table();
      case JSON -> result.forEachRow(this::jsonRow);
      case CSV -> {
        csvRow(names(), /* isHeading= */ true);
        result.forEachRow(cells -> csvRow(cells, /* isHeading= */ false));
      }
    }
    out.flush();
  }

  private List<@Nullable String> names() {
    List<@Nullable String> names = new ArrayList<>();
    result.columns().forEach(column -> names.add(column.name()));
    return names;
  }

  private void table() throws IOException {
    int[] widths = new int[result.columns().size()];
    ResultFile.RowHandler measure =
        cells ->
            Arrays.setAll(
                widths, i -> Math.clamp(shown(cells.get(i)).length(), widths[i], WIDTH_MAX));
    measure.accept(names());
    result.forEachRow(measure);
    List<Boolean> isNumber = result.columns().stream().map(ResultColumn::isNumber).toList();
    ResultFile.RowHandler print =
        cells -> {
          StringJoiner line = new StringJoiner("  ", "", "\n");
          for (int i = 0; i < widths.length; i++) {
            String cell = shown(cells.get(i));
            String padding = " ".repeat(Math.max(0, widths[i] - cell.length()));
            line.add(
                isNumber.get(i) ? padding + cell : i == widths.length - 1 ? cell : cell + padding);
          }
          out.write(line.toString());
        };
    print.accept(names());
    result.forEachRow(print);
  }

  private static String shown(@Nullable String cell) {
    return cell == null ? "NULL" : escaped(cell);
  }

  /** Replaces control and formatting characters with JSON's escapes. */
  private static String escaped(String text) {
    return UNPRINTABLE
        .matcher(text)
        .replaceAll(match ->
            match.group().chars().mapToObj("\\\\u%04X"::formatted).collect(Collectors.joining()));
  }

  private void jsonRow(List<@Nullable String> cells) throws IOException {
    StringBuilder line = new StringBuilder("{");
    for (int i = 0; i < cells.size(); i++) {
      JsonValues.quote(result.columns().get(i).name(), line.append(i == 0 ? "" : ","));
      line.append(':').append(cells.get(i));
    }
    // DuckDB writes NaN and Infinity without quotes, may omit the zero before a point,
    // and may keep the layout of a JSON value.
    String json =
        STRING_OR_NOT_JSON
            .matcher(line)
            .replaceAll(match ->
                match.start(1) >= 0
                    ? "$1"
                    : match.start(2) >= 0 ? "\"$2\"" : match.start(3) >= 0 ? "0." : "");
    out.write(escaped(json) + "}\n");
  }

  private void csvRow(List<@Nullable String> cells, boolean isHeading) throws IOException {
    StringJoiner line = new StringJoiner(",", "", "\n");
    for (int i = 0; i < cells.size(); i++) {
      String cell = cells.get(i);
      line.add(
          cell == null
              ? ""
              : !isHeading && result.columns().get(i).isNumber() ? cell : csvText(cell));
    }
    out.write(line.toString());
  }

  private String csvText(String cell) {
    String text =
        (!isExact && FORMULA.matcher(cell).lookingAt() && !NUMBER.matcher(cell).matches()
                ? "'"
                : "")
            + (isTerminal ? escaped(cell) : cell);
    return NEEDS_QUOTES.matcher(text).find() ? '"' + text.replace("\"", "\"\"") + '"' : text;
  }
}
