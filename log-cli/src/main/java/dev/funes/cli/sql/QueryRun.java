package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.FilterCounts;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs a query with the types of each topic's first values. If these do not suffice, it learns the
 * types of all values and starts again. Not thread-safe.
 */
final class QueryRun implements AutoCloseable {
  private static final int WARNINGS_MAX = 20;
  private static final Doubt TEXT_COMPARISON =
      new Doubt(
          "this query compares some times or durations as text",
          "cast them with ::timestamptz or ::interval");

  /** Writes the rows of a table expression to a file, replacing that of an earlier attempt. */
  interface Attempt {
    void run(String table) throws SQLException;
  }

  private final Database database;
  private final QueryMonitor monitor;
  private final Map<String, TopicTable> tables = new LinkedHashMap<>();

  private final ParsedQuery query;
  private boolean comparesAsText;
  private boolean hasTextComparison;

  QueryRun(Database database, ParsedQuery query, QueryMonitor monitor) throws SQLException {
    QueryRewrite.defineMacros(database);
    this.query = query;
    this.database = database;
    this.monitor = monitor;
  }

  ParsedQuery query() {
    return query;
  }

  void add(TopicSource source) throws SQLException {
    TopicTable table = new TopicTable(source, monitor);
    if (tables.putIfAbsent(SqlText.folded(source.topic()), table) != null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "topic '" + source.topic() + "' differs only in case from another one in the query");
    }
    table.register(database);
    table.sample();
  }

  void execute(Attempt attempt) throws SQLException {
    while (true) {
      layouts().forEach(layout -> query.distinguish(layout.collisions()));
      for (TopicTable table : tables.values()) {
        table.createView(database);
      }
      Map<String, TextOrder> orders = new HashMap<>();
      layouts()
          .forEach(layout ->
              layout.orders().forEach((name, order) -> orders.merge(name, order, TextOrder::with)));
      try {
        attempt.run(
            new QueryRewrite(new Syntax(database), query, () -> hasTextComparison = true)
                .apply(comparesAsText ? Map.of() : orders));
        monitor.throwIfCancelled();
        if (confirmTypes()) {
          return;
        }
      } catch (SQLException e) {
        monitor.throwIfCancelled();
        tables.values().forEach(TopicTable::throwIfFailed);
        if (!widenTypes(e)) {
          // DuckDB accepts the rewritten expressions in fewer places than a plain column.
          if (comparesAsText
              || orders.values().stream().noneMatch(TextOrder::needsMacro)
              || !DuckDbError.REJECTED_EXPRESSION.matches(String.valueOf(e.getMessage()))) {
            throw e;
          }
          comparesAsText = true;
        }
      }
    }
  }

  /** DuckDB may conclude from a sample's type that no value can match, and then skip the values. */
  private boolean confirmTypes() {
    if (query.mentions("json") || query.usesKeyFields()) {
      for (TopicTable table : tables.values()) {
        if (!query.mentions("SHOW_REF")
            && !(query.mentions("LIMIT_MODIFIER") && table.hasReadFields())) {
          table.learnAllTypes();
        }
      }
    }
    return !isOutdated();
  }

  /** Returns whether a type has changed, which happens at most twice for each topic. */
  private boolean widenTypes(SQLException failure) {
    String message = String.valueOf(Database.explain(failure).getMessage());
    boolean isTypeError = !isOutdated() && DuckDbError.TYPE.matches(message);
    for (TopicTable table : tables.values()) {
      table.close();
      if (isTypeError || table.isViewOutdated()) {
        table.learnAllTypes();
      }
    }
    if (!isOutdated() && DuckDbError.DECIMAL_OVERFLOW.matches(message)) {
      tables.values().forEach(TopicTable::useDoubles);
    }
    return isOutdated();
  }

  private boolean isOutdated() {
    return tables.values().stream().anyMatch(TopicTable::isViewOutdated);
  }

  private List<JsonLayout> layouts() {
    return tables.values().stream().flatMap(table -> table.layouts().stream()).toList();
  }

  /** Whether a time has digits beyond microseconds. */
  boolean hasNanos() {
    return layouts().stream().anyMatch(JsonLayout::hasNanos);
  }

  /** Throws if the result may be wrong. */
  void requireRight() {
    for (TopicTable table : tables.values()) {
      List<Doubt> doubts = table.doubts();
      if (!doubts.isEmpty()) {
        throw doubts.getFirst().failure(table.example(doubts.getFirst()));
      }
    }
    if (comparesAsText || hasTextComparison) {
      throw TEXT_COMPARISON.failure("");
    }
  }

  void warn(PrintWriter err) {
    List<String> lines = new ArrayList<>();
    if (comparesAsText || hasTextComparison) {
      lines.add(TEXT_COMPARISON.warning());
    }
    tables.values().forEach(table -> table.doubts().forEach(doubt -> lines.add(doubt.warning())));
    layouts()
        .forEach(layout ->
            layout.notes().forEach(note -> lines.add("note: " + Terminal.printable(note))));
    lines.stream().limit(WARNINGS_MAX).forEach(err::println);
    if (lines.size() > WARNINGS_MAX) {
      err.println("further warnings and notes are omitted");
    }
  }

  FilterCounts filterCounts() {
    return longestScans()
        .map(TopicScan::filterCounts)
        .reduce(FilterCounts.NONE, FilterCounts::plus);
  }

  /** The records that have passed a filter. */
  long recordsRead() {
    return longestScans()
        .filter(scan -> scan.filterCounts().records() > 0)
        .mapToLong(TopicScan::records)
        .sum();
  }

  private Stream<TopicScan> longestScans() {
    return tables.values().stream().flatMap(table -> table.longestScan().stream());
  }

  @Override
  public void close() {
    tables.values().forEach(TopicTable::close);
  }
}
