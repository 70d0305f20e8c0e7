package dev.funes.cli.sql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the result of a query on disk, so that it needs no memory and a failed query has no output.
 * Not thread-safe.
 */
final class ResultFile {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  /** What DuckDB buffers for each scalar of a row, however few rows there are. */
  private static final long SCALAR_BYTES = 128 << 10;

  /** For all columns of a row group. DuckDB reserves the share of each one in advance. */
  private static final long DICTIONARY_BYTES = 32 << 20;

  /** Receives the cells of a row. */
  interface RowHandler {
    void accept(List<@Nullable String> cells) throws IOException;
  }

  /** Writes the rows as text. */
  interface Printer {
    void print(Writer out) throws IOException;
  }

  private final Database database;

  private final Path file;
  private final QueryMonitor monitor;
  private List<ResultColumn> columns = List.of();

  ResultFile(Database database, Path directory, QueryMonitor monitor) {
    this.database = database;

    this.file = directory.resolve("result");
    this.monitor = monitor;
    // After Ctrl-C, the process may exit while it is blocked on a full pipe.
    directory.toFile().deleteOnExit();
    file.toFile().deleteOnExit();
  }

  void writeParquet(String table, boolean isForSpark) throws SQLException {
    String select = select(table, column -> column.asParquet(isForSpark));
    long dictionaryBytes = Math.clamp(DICTIONARY_BYTES / scalarCount(), 1 << 10, 1 << 20);
    copy(
        select,
        table,
        "parquet, COMPRESSION zstd, ROW_GROUP_SIZE_BYTES '32MB', STRING_DICTIONARY_PAGE_SIZE_LIMIT %d, DICTIONARY_SIZE_LIMIT %d"
            .formatted(dictionaryBytes, dictionaryBytes / 64));
  }

  /** Runs the query for {@link #forEachRow}. */
  void writeRows(String table, ResultFormat format) throws SQLException {
    copy(
        "["
            + select(
                table, format == ResultFormat.JSON ? ResultColumn::asJson : ResultColumn::asText)
            + "] AS cells",
        table,
        "json");
  }

  private String select(String table, Function<ResultColumn, String> expression)
      throws SQLException {
    columns =
        database.run("DESCRIBE SELECT * FROM " + table).stream()
            .map(row -> new ResultColumn(row.get(0), row.get(1)))
            .toList();
    return columns.stream().map(expression).collect(Collectors.joining(", "));
  }

  private long scalarCount() {
    return columns.stream().mapToLong(ResultColumn::scalarCount).sum();
  }

  private void copy(String select, String table, String format) throws SQLException {
    database.allowExtraMemory(SCALAR_BYTES * scalarCount());
    database.run(
        "COPY (SELECT %s FROM %s) TO %s (FORMAT %s)"
            .formatted(select, table, SqlText.literal(file.toString()), format));
  }

  List<ResultColumn> columns() {
    return columns;
  }

  void forEachRow(RowHandler handler) throws IOException {
    try (JsonParser in = JSON.createParser(file.toFile())) {
      while (in.nextToken() != null) {
        if (in.isExpectedStartArrayToken()) {
          List<@Nullable String> cells = new ArrayList<>();
          while (in.nextToken() != JsonToken.END_ARRAY) {
            cells.add(in.getValueAsString());
          }
          monitor.throwIfCancelled();
          handler.accept(cells);
        }
      }
    }
  }

  /** Atomically creates or replaces a file in the same file system. */
  void moveTo(Path target) throws IOException {
    move(file, target);
  }

  /** Like {@link #moveTo}, for the text that a printer makes of the rows. */
  void printTo(Path target, Printer printer) throws IOException {
    Path text = file.resolveSibling("text");
    try (Writer out = Files.newBufferedWriter(text)) {
      printer.print(out);
    }
    move(text, target);
  }

  private static void move(Path source, Path target) throws IOException {
    try (FileChannel channel = FileChannel.open(source, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
  }
}
