package dev.funes.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The topics and JSON fields that a query names, according to DuckDB's syntax tree. */
final class ParsedQuery {
  private static final String JSON = "json";

  /** Syntax that can use a column without naming it. */
  private static final Set<String> IMPLICIT =
      Set.of("STAR", "POSITIONAL_REFERENCE", "NATURAL", "PIVOT", "TABLE_FUNCTION");

  private final Set<String> topics = new TreeSet<>();
  private final Set<String> fields = new HashSet<>();
  private final Set<String> columns = new HashSet<>();
  private final Set<String> wholeValues = new HashSet<>(Set.of(JSON));
  private final Set<String> words = new HashSet<>();
  private boolean usesAllFields;

  private final boolean usesKeyFields;
  private final Set<String> aliases = new HashSet<>();
  private final Set<String> tableNames = new HashSet<>();
  private final Set<String> distinguished = ConcurrentHashMap.newKeySet();
  private final String parsedText;
  private final boolean hasOpenPivot;
  private final FieldUses uses;
  private final TypeNeeds needs;
  private final long selects;

  ParsedQuery(Database database, String sql) throws SQLException {
    Syntax syntax = new Syntax(database);
    JsonNode tree = syntax.parse(sql, /* isCompact= */ true);
    hasOpenPivot = tree.path("error_type").asText().equals("not implemented");
    parsedText = hasOpenPivot ? OpenPivots.close(sql) : sql;
    tree = hasOpenPivot ? syntax.parse(parsedText, /* isCompact= */ true) : tree;
    if (tree.path("error_type").asText().equals("parser")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          Terminal.printable(tree.path("error_message").asText()),
          "write \"offset\" and topics such as \"large-orders\" in double quotes",
          null);
    }
    if (tree.path("statements").size() != 1) {
      throw new CommandFailure(
          ExitCode.USAGE, "the query must be one SELECT, DESCRIBE or SUMMARIZE statement");
    }
    visit(tree, Set.of());
    usesAllFields |= columns.stream().anyMatch(wholeValues::contains);
    uses = new FieldUses(tree);
    needs = new TypeNeeds(tree);
    List<JsonNode> nodes = Syntax.nodes(tree);
    nodes.forEach(node -> aliases.add(SqlText.folded(Syntax.alias(node))));
    selects = nodes.stream().filter(node -> node.has("select_list")).count();
    usesKeyFields =
        nodes.stream()
            .anyMatch(node -> Syntax.is(node, "COLUMN_REF") && keyPosition(Syntax.path(node)) >= 0);
  }

  /** The query, in which {@link OpenPivots} are closed. */
  String parsedText() {
    return parsedText;
  }

  boolean hasOpenPivot() {
    return hasOpenPivot;
  }

  FieldUses uses() {
    return uses;
  }

  TypeNeeds needs() {
    return needs;
  }

  /** True if the result has types, and no values. */
  boolean isDescription() {
    return mentions("SHOW_REF") && !mentions("SUMMARY");
  }

  boolean expandsJson() {
    return uses.isExpanded(JSON);
  }

  boolean usesKeyFields() {
    return usesKeyFields;
  }

  /** Returns where a name such as {@code o.key.id} has the column {@code key}, or -1. */
  int keyPosition(List<String> path) {
    int position = tableNames.contains(SqlText.folded(path.getFirst())) ? 1 : 0;
    return position + 1 < path.size()
            && path.get(position).equalsIgnoreCase("key")
            && !aliases.contains("key")
            && !mayHideKey()
        ? position
        : -1;
  }

  /** An inner query can make a field of that name a column. */
  private boolean mayHideKey() {
    return selects > 1 && (expandsJson() || !uses.spellingsOf("key").isEmpty());
  }

  /** From now on, the query's spellings of these folded names mean different fields. */
  void distinguish(Set<String> names) {
    distinguished.addAll(names);
  }

  /** The name in SQL of a field, because SQL ignores case. */
  String nameOf(String field) {
    int rank =
        uses.spells(field) && distinguished.contains(SqlText.folded(field))
            ? uses.spellingsOf(field).tailSet(field, false).size()
            : 0;
    return rank == 0 ? field : field + "#" + rank;
  }

  List<String> topics() {
    return List.copyOf(topics);
  }

  boolean mentions(String name) {
    return words.contains(SqlText.folded(name)) || (name.contains(".") && uses.hasPair(name));
  }

  boolean usesJson() {
    return usesAllFields || !fields.isEmpty();
  }

  /** False only if the result cannot depend on this field of the column {@code json}. */
  boolean usesField(String name) {
    return usesAllFields || fields.contains(SqlText.folded(name));
  }

  private void visit(JsonNode node, Set<String> outerTables) {
    if (node.isValueNode()) {
      words.add(SqlText.folded(node.asText()));
      usesAllFields |= IMPLICIT.contains(node.asText()) || node.asText().equalsIgnoreCase(JSON);
      return;
    }
    Set<String> commonTables = new HashSet<>(outerTables);
    commonTables.add(SqlText.folded(node.path("cte_name").asText()));
    for (JsonNode table : node.at("/cte_map/map")) {
      visit(table.path("value"), commonTables);
      commonTables.add(SqlText.folded(table.path("key").asText()));
    }
    String type = node.path("type").asText();
    if (type.equals("COLUMN_REF")) {
      addColumn(
          node.path("column_names")
              .valueStream()
              .map(name -> SqlText.folded(name.asText()))
              .toList());
      return;
    }
    if (type.equals("BASE_TABLE")) {
      addTable(node, commonTables);
    } else if (type.equals("SHOW_REF") && !node.has("query")) {
      throw new CommandFailure(ExitCode.USAGE, "to list the tables, run 'funes topic list'");
    }
    if (node.isArray()) {
      node.forEach(item -> visit(item, commonTables));
    }
    for (var child : node.properties()) {
      if (!child.getKey().equals("cte_map")) {
        visit(child.getValue(), commonTables);
      }
    }
  }

  private void addColumn(List<String> path) {
    words.addAll(path);
    columns.add(path.getLast());
    if (path.contains(JSON)) {
      fields.addAll(path.subList(path.indexOf(JSON) + 1, path.size()));
    }
  }

  private void addTable(JsonNode table, Set<String> commonTables) {
    String name =
        table
            .at("/qualified_name/path")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining("."));
    if (table.has("schema_name")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "a topic with a dot needs double quotes: " + Terminal.printable(SqlText.name(name)));
    }
    if (!commonTables.contains(SqlText.folded(name))) {
      topics.add(name);
      tableNames.add(SqlText.folded(table.path("alias").asText(name)));
      wholeValues.add(SqlText.folded(table.path("alias").asText(name)));
      usesAllFields |= table.has("column_name_alias");
    }
  }
}
