package dev.funes.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Adapts a query to what DuckDB's types cannot express. A query that needs nothing keeps its text.
 */
record QueryRewrite(Syntax syntax, ParsedQuery query, Runnable onTextComparison) {
  /** The column with the fields of keys. Only a query that reads them has it. */
  static final String KEY_JSON = "key_json";

  /** Valid UTF-8 is not escaped, but DuckDB's cast accepts only escaped text. */
  static void defineMacros(Database database) throws SQLException {
    TextOrder.defineMacros(database);
    database.run(
        """
        CREATE MACRO funes_blob(x) AS coalesce(try_cast(x AS BLOB), encode(x::VARCHAR))
        """);
  }

  /**
   * Returns the query as a table for FROM. Takes the result of {@link JsonLayout#orders} for all
   * topics.
   */
  String apply(Map<String, TextOrder> orders) throws SQLException {
    JsonNode tree = syntax.parse(query.parsedText(), /* isCompact= */ false);
    JsonNode original = tree.deepCopy();
    List<JsonNode> columns = columns(tree);
    if (!new TimeComparisons(syntax, orders).apply(tree)) {
      onTextComparison.run();
    }
    for (JsonNode node : Syntax.nodes(tree)) {
      rewrite(node);
    }
    if (tree.equals(original)) {
      return query.hasOpenPivot()
          ? "(" + OpenPivots.reopen(query.parsedText()) + "\n)"
          : "query(" + SqlText.literal(query.parsedText()) + ")";
    }
    if (query.hasOpenPivot()) {
      throw new SQLException(
          "Parser Error: list the values of this PIVOT, as in ON city IN ('Oslo', 'Rome')");
    }
    List<JsonNode> before = columns(original);
    for (int i = 0; i < columns.size(); i++) {
      if (!columns.get(i).equals(before.get(i)) && !Syntax.is(before.get(i), "STAR")) {
        ((ObjectNode) columns.get(i)).put("alias", syntax.columnName(before.get(i)));
      }
    }
    String sql = syntax.print(tree);
    return "query(" + SqlText.literal(sql) + ")";
  }

  private static List<JsonNode> columns(JsonNode tree) {
    return Syntax.nodes(tree).stream()
        .flatMap(node -> node.path("select_list").valueStream())
        .toList();
  }

  private void rewrite(JsonNode node) throws SQLException {
    if (Syntax.is(node, "COLUMN_REF")) {
      ArrayNode names = (ArrayNode) node.path("column_names");
      int key = query.keyPosition(Syntax.path(node));
      for (int i = 1; i < names.size(); i++) {
        names.set(i, query.nameOf(names.get(i).asText()));
      }
      if (key >= 0) {
        names.set(key, KEY_JSON);
      }
    } else if (Syntax.isExtraction(node)
        && Syntax.isString(Syntax.operands(node).getLast())
        && !Syntax.path(node).contains("headers")) {
      ObjectNode name = (ObjectNode) Syntax.operands(node).getLast().path("literal");
      name.put("text", query.nameOf(name.path("text").asText()));
    } else if (node.at("/type_expr/type_name").asText().matches("(?i)blob|bytea|(var)?binary")
        && Syntax.path(node.path("child")).stream()
            .anyMatch(name -> name.matches("(?i)key|value|headers"))) {
      syntax.wrap(node.path("child"), "funes_blob");
    }
  }
}
