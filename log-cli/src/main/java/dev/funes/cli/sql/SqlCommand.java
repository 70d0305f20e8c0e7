package dev.funes.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.SizeConverter;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Isolation;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code funes sql}. It must load without DuckDB, which only this command has on its class path.
 */
@Command(
    name = "sql",
    preprocessor = QueryArgument.LeadingComment.class,
    description = {
      "Query topics with SQL.",
      "Each topic is a table of its committed records, with the columns partition, \"offset\","
          + " timestamp, key, value, headers and json. DuckDB runs the query in this process."
    },
    footer = {
      "%nSee docs/guide/query.md for types and limits.",
      "%nExamples:",
      "  funes sql 'select json.customer, sum(json.total) from orders group by 1'",
      "  funes sql 'select key from orders anti join payments using (key)' -f csv",
      "  funes sql 'select json.* from orders' --from @-1d --output orders.parquet",
      "  funes sql 'describe select json.* from orders'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class SqlCommand implements Callable<Integer> {
  private static final long MEMORY_BYTES_MIN = 64 << 20;

  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Mixin private QueryArgument argument;

  @Mixin private QueryRanges ranges;

  @Option(
      names = "--lenient",
      description =
          "Warn instead of failing if the result may be wrong. A value that cannot be read is then NULL.")
  private boolean isLenient;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      description = "Output format: ${COMPLETION-CANDIDATES}. Default: table.")
  private @Nullable ResultFormat format;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "Create or replace this .parquet, .csv, .json or .jsonl file instead of printing the result.")
  private @Nullable Path output;

  @Option(
      names = "--exact",
      description = "Write CSV text unchanged, even if a spreadsheet would run it as a formula.")
  private boolean isExact;

  @Option(
      names = "--spark",
      description =
          "With --output, write only types that Spark reads: nanoseconds as microseconds in UTC,"
              + " and times of day, intervals and UUIDs as text.")
  private boolean isForSpark;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      defaultValue = "384MiB",
      showDefaultValue = Visibility.NEVER,
      description =
          "Memory for joins, groups and sorting, beyond which they use the disk. Default: 384MiB.")
  private long memoryBytes;

  public SqlCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    ranges.check();
    validateOptions();
    String sql = argument.read(streams.in());
    ClientConfig config = connection.config().isolation(Isolation.READ_COMMITTED).build();
    try (QueryMonitor monitor = new QueryMonitor(spec.commandLine().getErr());
        Admin admin = Admin.open(config, connection.waiting());
        ScratchDirectory scratch = ScratchDirectory.in(scratchParent());
        Database database = new Database(scratch.path(), memoryBytes, monitor);
        QueryRun run = new QueryRun(database, new ParsedQuery(database, sql), monitor)) {
      ResultFile result = new ResultFile(database, scratch.path(), monitor);
      ParsedQuery query = run.query();
      List<String> topics = query.topics();
      Map<String, ReplayRange> found = resolve(admin, topics);
      for (String topic : topics) {
        run.add(
            TopicSource.of(
                topic,
                requireNonNull(found.get(topic)),
                query,
                admin,
                part -> Replay.open(config, part, connection.waiting())));
      }
      deliver(run, result, monitor);
      return ExitCode.OK;
    } catch (SQLException e) {
      throw Database.explain(e);
    }
  }

  private Map<String, ReplayRange> resolve(Admin admin, List<String> topics) {
    List<String> current = ranges.current(topics);
    if (current.isEmpty() || isLenient) {
      return ranges.resolve(admin, topics);
    }
    try (Admin uncommitted =
        Admin.open(
            connection.config().isolation(Isolation.READ_UNCOMMITTED).build(),
            connection.waiting())) {
      return QueryCut.find(() -> ranges.resolve(admin, topics), current, admin, uncommitted);
    }
  }

  /** Returns null for Parquet. */
  private @Nullable ResultFormat resultFormat() {
    if (output == null) {
      return format == null ? ResultFormat.TABLE : format;
    }
    String name = Files.isDirectory(output) ? "" : output.toString().toLowerCase(Locale.ROOT);
    ResultFormat named =
        switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
          case ".parquet" -> null;
          case ".csv" -> ResultFormat.CSV;
          case ".json", ".jsonl", ".ndjson" -> ResultFormat.JSON;
          default ->
              throw new CommandFailure(
                  ExitCode.USAGE, "--output must name a .parquet, .csv, .json or .jsonl file");
        };
    if (format != null && format != named) {
      throw new CommandFailure(
          ExitCode.USAGE, "--format %s does not fit the name of --output".formatted(format));
    }
    return named;
  }

  private void validateOptions() {
    if (memoryBytes < MEMORY_BYTES_MIN) {
      throw new CommandFailure(ExitCode.USAGE, "--memory must be at least 64MiB");
    }
    if ((resultFormat() != null || isExact) && isForSpark) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--spark needs a .parquet file as --output, and cannot be used with --exact");
    }
  }

  private Path scratchParent() {
    if (output != null) {
      return output.toAbsolutePath().resolveSibling(".");
    }
    return Path.of(
        Invocation.of(spec)
            .environment()
            .getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
  }

  private void warnAboutTypes(QueryRun run, List<ResultColumn> columns) {
    PrintWriter err = spec.commandLine().getErr();
    if (isForSpark) {
      if (run.hasNanos() && columns.stream().anyMatch(ResultColumn::hasNanos)) {
        err.println("note: --spark writes times with microseconds, not nanoseconds");
      }
    } else if (!isExact && !columns.stream().allMatch(ResultColumn::isReadableBySpark)) {
      err.println("note: the file has types that Spark may reject; --spark converts them");
    }
  }

  private void deliver(QueryRun run, ResultFile result, QueryMonitor monitor)
      throws SQLException, IOException {
    ResultFormat printed = resultFormat();
    run.execute(
        printed == null
            ? table -> result.writeParquet(table, isForSpark)
            : table -> result.writeRows(table, printed));
    if (!isLenient) {
      run.requireRight();
    }
    monitor.endProgress();
    if (printed == null) {
      result.moveTo(requireNonNull(output));
      warnAboutTypes(run, result.columns());
    } else if (output != null) {
      result.printTo(
          output,
          out -> new ResultPrinter(result, out, isExact, /* isTerminal= */ false).print(printed));
    } else {
      print(result, printed);
    }
    PrintWriter err = spec.commandLine().getErr();
    run.warn(err);
    ranges.filter().reportOnce(run.filterCounts(), run.recordsRead(), err);
  }

  private void print(ResultFile result, ResultFormat printed) throws IOException {
    try {
      new ResultPrinter(
              result,
              new BufferedWriter(new OutputStreamWriter(streams.out(), UTF_8)),
              isExact,
              Terminal.onStandardOutput())
          .print(printed);
    } catch (IOException e) {
      if (!CheckedOutput.isClosedPipe(e)) {
        throw e;
      }
    }
  }
}
