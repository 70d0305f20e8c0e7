package dev.funes.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.format.SizeFormat;
import dev.funes.client.ConsumedRecord;
import dev.funes.record.Header;
import dev.funes.record.SchemaHeader;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.duckdb.DuckDBDataChunkWriter;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBTableFunction;
import org.duckdb.DuckDBTableFunctionBindInfo;
import org.duckdb.DuckDBTableFunctionCallInfo;
import org.duckdb.DuckDBTableFunctionInitInfo;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

/** Presents a topic as a view over a table function. DuckDB's threads call the function. */
final class TopicTable
    implements DuckDBTableFunction<String, TopicTable.Cursor, Object>, AutoCloseable {
  private static final int CHUNK_ROWS = 2048;
  private static final int SAMPLE_CHUNKS = 5;
  private static final List<Column> COLUMNS = List.of(Column.values());

  enum Column {
    PARTITION(Long.class),
    OFFSET(Long.class),
    TIMESTAMP(Long.class),
    KEY(String.class),
    VALUE(String.class),
    HEADERS(String.class),
    JSON(String.class),
    KEY_JSON(String.class);

    private final Class<?> type;

    Column(Class<?> type) {
      this.type = type;
    }
  }

  record Cursor(TopicScan scan, List<Column> columns) {}

  private final TopicSource source;
  private final QueryMonitor monitor;
  private final String function;
  private final List<TopicScan> scans = new CopyOnWriteArrayList<>();
  private volatile List<String> viewTypes = List.of();
  private volatile @Nullable RuntimeException failure;
  private volatile boolean hasSeenAll;
  private volatile boolean hasReadFields;

  TopicTable(TopicSource source, QueryMonitor monitor) {
    this.source = source;
    this.monitor = monitor;
    this.function = "topic:" + source.topic();
  }

  void register(Database database) throws SQLException {
    try (var builder = DuckDBFunctions.tableFunction()) {
      builder
          .withName(function)
          .withProjectionPushdown()
          .withFunction(this)
          .register(database.connection());
    }
  }

  /** Learns the types of the first values. */
  void sample() {
    ParsedQuery query = source.query();
    List<PartSource> parts = source.typedParts();
    hasSeenAll =
        parts.isEmpty()
            || learn(
                source,
                chunks -> {
                  if (chunks == SAMPLE_CHUNKS) {
                    parts.forEach(part -> part.declareRest(query));
                  }
                  // DuckDB may replace a field without a type by NULL, and never read its later
                  // values.
                  return chunks >= SAMPLE_CHUNKS
                      && parts.stream().noneMatch(part -> part.column().lacksType());
                });
    if (query.expandsJson() && source.values().column().isUnknown()) {
      var _ = learn(source.withRecentRecords(), _ -> false);
    }
    parts.forEach(part -> part.declareRest(query));
  }

  void learnAllTypes() {
    if (!hasSeenAll) {
      hasSeenAll = learn(source, _ -> false);
    }
  }

  /** The predicate gets the number of chunks read. Returns whether the range has ended. */
  private boolean learn(TopicSource records, LongPredicate isEnough) {
    try (TopicScan scan = new TopicScan(records, monitor)) {
      for (long chunks = 0; !isEnough.test(chunks); chunks++) {
        if (scan.next(CHUNK_ROWS).isEmpty()) {
          return true;
        }
        records.typedParts().forEach(part -> scan.part(part).learn());
      }
      return false;
    }
  }

  /** Defines the view with the types that are known now, and forgets earlier scans. */
  void createView(Database database) throws SQLException {
    close();
    source.typedParts().forEach(part -> part.column().refresh());
    viewTypes = types();
    hasReadFields = false;
    database.run(
        """
        CREATE OR REPLACE VIEW %s AS
        SELECT "partition"::INTEGER AS "partition", "offset",
          try(make_timestamptz("timestamp" * 1000)) AS "timestamp", key, value,
          headers::JSON::MAP(VARCHAR, VARCHAR) AS headers, %s AS json%s
        FROM %s()
        """
            .formatted(
                SqlText.name(source.topic()),
                source.values().column().expression(),
                source.query().usesKeyFields()
                    ? ", " + source.keys().column().expression() + " AS " + QueryRewrite.KEY_JSON
                    : "",
                SqlText.name(function)));
  }

  /** Whether a value was read that the view's types cannot hold. */
  boolean isViewOutdated() {
    return !viewTypes.equals(types());
  }

  private List<String> types() {
    return source.typedParts().stream()
        .map(part -> part.column().expression() + part.column().layout().orders())
        .toList();
  }

  List<JsonLayout> layouts() {
    return source.typedParts().stream().map(part -> part.column().layout()).toList();
  }

  void useDoubles() {
    source.typedParts().forEach(part -> part.column().useDoubles());
  }

  /** False if DuckDB has answered from the types alone. */
  boolean hasReadFields() {
    return hasReadFields;
  }

  @Override
  public String bind(DuckDBTableFunctionBindInfo info) {
    COLUMNS.forEach(column -> info.addResultColumn(SqlText.folded(column.name()), column.type));
    // A join keeps its smaller side in memory.
    info.setCardinality(source.offsetCount(), false);
    return function;
  }

  @Override
  public Cursor init(DuckDBTableFunctionInitInfo info) {
    info.setMaxThreads(1);
    List<Column> columns = new ArrayList<>();
    for (int i = 0; i < info.getColumnCount(); i++) {
      columns.add(COLUMNS.get((int) info.getColumnIndex(i)));
    }
    TopicScan scan = new TopicScan(source, monitor);
    scans.add(scan);
    return new Cursor(scan, columns);
  }

  @Override
  public long apply(DuckDBTableFunctionCallInfo info, DuckDBDataChunkWriter out)
      throws SQLException {
    Cursor cursor = info.getInitData();
    try {
      List<ConsumedRecord> chunk = cursor.scan.next(out.capacity());
      boolean readsFields =
          source.typedParts().stream()
              .allMatch(part ->
                  cursor.columns.contains(
                      part.which() == SchemaHeader.KEY ? Column.KEY_JSON : Column.JSON));
      if (readsFields) {
        hasReadFields = true;
      }
      if (chunk.isEmpty()) {
        if (readsFields) {
          hasSeenAll = true;
        }
        cursor.scan.close();
        return 0;
      }
      for (int i = 0; i < cursor.columns.size(); i++) {
        fill(out.vector(i), cursor.columns.get(i), cursor.scan, chunk);
      }
      cursor.scan.countProblems();
      if (isViewOutdated()) {
        throw new SQLException("the types of " + source.topic() + " have changed");
      }
      return chunk.size();
    } catch (RuntimeException e) {
      failure = e; // DuckDB keeps only its text.
      throw e;
    }
  }

  private void fill(
      DuckDBWritableVector out, Column column, TopicScan scan, List<ConsumedRecord> chunk) {
    switch (column) {
      case PARTITION -> numbers(out, chunk, ConsumedRecord::partition);
      case OFFSET -> numbers(out, chunk, ConsumedRecord::offset);
      case TIMESTAMP -> numbers(out, chunk, each -> each.record().timestampMillis());
      case KEY -> texts(out, scan.part(source.keys()).texts());
      case VALUE -> texts(out, scan.part(source.values()).texts());
      case HEADERS ->
          out.setStringUtf8Batch(0, chunk.stream().map(TopicTable::headers).toArray(byte[][]::new));
      case JSON -> out.setStringUtf8Batch(0, scan.part(source.values()).json());
      case KEY_JSON -> out.setStringUtf8Batch(0, scan.part(source.keys()).json());
    }
  }

  private static void numbers(
      DuckDBWritableVector out, List<ConsumedRecord> chunk, ToLongFunction<ConsumedRecord> field) {
    for (int row = 0; row < chunk.size(); row++) {
      out.setLong(row, field.applyAsLong(chunk.get(row)));
    }
  }

  private static void texts(DuckDBWritableVector out, byte[][] parts) {
    out.setStringUtf8Batch(
        0,
        Arrays.stream(parts)
            .map(part -> part == null ? null : SqlText.text(part))
            .toArray(byte[][]::new));
  }

  private static byte[] headers(ConsumedRecord record) {
    Map<String, @Nullable String> headers = new LinkedHashMap<>();
    for (Header header : record.record().headers()) {
      byte[] value = header.value();
      headers.put(header.name(), value == null ? null : new String(SqlText.text(value), UTF_8));
    }
    return JsonValues.toJson(headers).getBytes(UTF_8);
  }

  void throwIfFailed() {
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Returns each problem of the values once, even if the query has read the topic several times.
   */
  List<Doubt> doubts() {
    List<Doubt> doubts = new ArrayList<>();
    for (PartSource part : List.of(source.values(), source.keys())) {
      boolean isKey = part.which() == SchemaHeader.KEY;
      scans.stream()
          .flatMap(scan -> scan.problems(part.which()).stream())
          .max(Comparator.comparingLong(TopicScan.Problems::count))
          .ifPresent(found ->
              doubts.add(
                  new Doubt(
                      "%s %s%s of %s cannot be decoded, such as %s"
                          .formatted(
                              SizeFormat.count(found.count()),
                              isKey ? "key" : "value",
                              found.count() == 1 ? "" : "s",
                              source.topic(),
                              found.first()),
                      isKey ? "" : "leave them out with 'where json is not null'")));
      part.schemas().problems().forEach(problem -> doubts.add(new Doubt(problem, "")));
    }
    layouts().forEach(layout -> doubts.addAll(layout.doubts()));
    return doubts;
  }

  /**
   * Reads the topic again for the first record with which a layout has this doubt. Empty if none
   * has.
   */
  String example(Doubt doubt) {
    for (PartSource part : source.typedParts()) {
      if (!part.column().layout().doubts().contains(doubt)) {
        continue;
      }
      // A layout is expensive, so one column goes ahead by a whole chunk.
      JsonColumn ahead = part.column().emptyCopy();
      JsonColumn behind = part.column().emptyCopy();
      try (TopicScan scan = new TopicScan(source, monitor)) {
        for (var chunk = scan.next(CHUNK_ROWS); !chunk.isEmpty(); chunk = scan.next(CHUNK_ROWS)) {
          Map<Integer, Object> trees = new TreeMap<>(scan.part(part).learn());
          trees.values().forEach(ahead::add);
          boolean isInChunk = ahead.layout().doubts().contains(doubt);
          for (var row : trees.entrySet()) {
            behind.add(row.getValue());
            if (isInChunk && behind.layout().doubts().contains(doubt)) {
              return TopicScan.place(chunk.get(row.getKey()));
            }
          }
        }
      }
    }
    return "";
  }

  /** The scan of the last attempt whose filter has examined the most. */
  Optional<TopicScan> longestScan() {
    return scans.stream().max(Comparator.comparingLong(scan -> scan.filterCounts().records()));
  }

  @Override
  public void close() {
    scans.forEach(TopicScan::close);
    scans.clear();
  }
}
