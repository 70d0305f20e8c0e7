package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.duckdb.DuckDBDriver;

/** An empty DuckDB that loads no extension and can use only one directory. Not thread-safe. */
final class Database implements AutoCloseable {
  /** Each thread needs memory of its own, and one thread reads each topic. */
  private static final int THREADS_MAX = 4;

  private static final long EXTRA_BYTES_MAX = 2L << 30;

  private final long memoryBytes;
  private final Connection connection;
  private final QueryMonitor monitor;

  Database(Path directory, long memoryBytes, QueryMonitor monitor) throws SQLException {
    this.monitor = monitor;
    this.memoryBytes = memoryBytes;
    Properties settings = new Properties();
    settings.setProperty("autoinstall_known_extensions", "false");
    settings.setProperty("autoload_known_extensions", "false");
    settings.setProperty("allow_community_extensions", "false");
    settings.setProperty("temp_directory", directory.resolve("spill").toString());
    settings.setProperty("memory_limit", memoryBytes + "B");
    settings.setProperty(
        "threads",
        String.valueOf(Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors())));
    // Parquet's row groups can be limited in bytes only without it. ORDER BY still applies.
    settings.setProperty("preserve_insertion_order", "false");
    try {
      connection = new DuckDBDriver().connect("jdbc:duckdb:", settings);
    } catch (LinkageError e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "cannot load DuckDB, which 'funes sql' needs, on %s %s"
              .formatted(System.getProperty("os.name"), System.getProperty("os.arch")),
          "use a distribution for Linux with glibc on x86-64 or ARM, or for macOS on ARM",
          e);
    }
    run("SET TimeZone = 'UTC'");
    run("SET allow_persistent_secrets = false");
    run("SET allowed_directories = [" + SqlText.literal(directory.toString()) + "]");
    run("SET enable_external_access = false");
    run("SET allowed_configs = ['memory_limit']");
    run("SET lock_configuration = true");
  }

  /** Sets the limit this far above the configured one. */
  void allowExtraMemory(long bytes) throws SQLException {
    run("SET memory_limit = '" + (memoryBytes + Math.min(bytes, EXTRA_BYTES_MAX)) + "B'");
  }

  Connection connection() {
    return connection;
  }

  /** Runs a statement with a small result, and returns its rows. */
  List<List<String>> run(String sql) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        var _ = monitor.onCancel(() -> cancel(statement))) {
      if (statement.execute(sql)) {
        ResultSet result = statement.getResultSet();
        while (result.next()) {
          List<String> row = new ArrayList<>();
          for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
            row.add(String.valueOf(result.getString(column)));
          }
          rows.add(row);
        }
      }
    }
    return rows;
  }

  private static void cancel(Statement statement) {
    try {
      statement.cancel();
    } catch (SQLException _) {
      // The statement has ended.
    }
  }

  /** Shortens DuckDB's message to one line, without the generated SQL that it quotes. */
  static CommandFailure explain(SQLException failure) {
    String text = String.valueOf(failure.getMessage());
    if (DuckDbError.OUT_OF_MEMORY.matches(text)) {
      return new CommandFailure(
          ExitCode.FAILED,
          "the query needs more memory or temporary disk space; raise --memory",
          null,
          failure);
    }
    String line = text.split("\n\n|\n\tCandidate functions", 2)[0].strip().replaceAll("\\s+", " ");
    boolean isInvalid = DuckDbError.INVALID_QUERY.matches(line);
    return new CommandFailure(
        isInvalid ? ExitCode.USAGE : ExitCode.FAILED, Terminal.printable(line), null, failure);
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
