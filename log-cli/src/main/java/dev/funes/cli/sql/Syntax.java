package dev.funes.cli.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Converts between SQL and DuckDB's syntax tree, and reads and builds the nodes of that. */
record Syntax(Database database) {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  /** A compact tree lacks empty fields, and cannot be printed. */
  JsonNode parse(String sql, boolean isCompact) throws SQLException {
    try {
      return JSON.readTree(
          value(
              "json_serialize_sql(%s, skip_null := %s, skip_empty := %2$s)"
                  .formatted(SqlText.literal(sql), isCompact)));
    } catch (JsonProcessingException e) {
      throw new SQLException("Parser Error: the query is nested too deeply", e);
    }
  }

  String print(JsonNode tree) throws SQLException {
    return value("json_deserialize_sql(" + SqlText.literal(tree.toString()) + ")");
  }

  /** Returns the name that DuckDB gives the column of an expression. */
  String columnName(JsonNode expression) throws SQLException {
    if (!alias(expression).isEmpty()) {
      return alias(expression);
    }
    if (is(expression, "COLUMN_REF")) {
      return path(expression).getLast();
    }
    JsonNode tree = parse("SELECT 1", /* isCompact= */ false);
    ((ArrayNode) tree.at("/statements/0/node/select_list")).set(0, expression);
    return print(tree).substring("SELECT ".length());
  }

  ObjectNode select(String sql) throws SQLException {
    return (ObjectNode) parse(sql, /* isCompact= */ false).at("/statements/0/node");
  }

  /** Replaces an expression, in place, by a call that has it as its argument. */
  void wrap(JsonNode expression, String function) throws SQLException {
    JsonNode call = select("SELECT " + function + "(0)").at("/select_list/0");
    ((ObjectNode) call.at("/arguments/0"))
        .set("expression", ((ObjectNode) expression).deepCopy().put("alias", ""));
    replace(expression, call);
  }

  /** Keeps the alias. */
  static void replace(JsonNode expression, JsonNode other) {
    String alias = alias(expression);
    ObjectNode copy = ((ObjectNode) other).deepCopy().put("alias", alias);
    ((ObjectNode) expression).removeAll().setAll(copy);
  }

  static boolean is(JsonNode node, String type) {
    return node.path("type").asText().equals(type);
  }

  static String alias(JsonNode node) {
    return node.path("alias").asText();
  }

  static String function(JsonNode node) {
    return SqlText.folded(node.path("function_name").asText());
  }

  static boolean isString(JsonNode node) {
    return node.at("/literal/kind").asText().equals("STRING");
  }

  static boolean isExtraction(JsonNode node) {
    return is(node, "STRUCT_EXTRACT")
        || is(node, "ARRAY_EXTRACT")
        || function(node).equals("struct_extract");
  }

  /** The arguments of a function or an operator, in order. */
  static List<JsonNode> operands(JsonNode node) {
    if (!node.has("class")) {
      return List.of();
    }
    List<JsonNode> operands = new ArrayList<>();
    Stream.of("left", "right", "input", "lower", "upper", "child", "lhs", "expr")
        .map(node::path)
        .filter(JsonNode::isObject)
        .forEach(operands::add);
    node.path("children").forEach(operands::add);
    node.path("arguments").forEach(argument -> operands.add(argument.path("expression")));
    return List.copyOf(operands);
  }

  /** The names that lead to a field, without the indexes of lists. Empty for another expression. */
  static List<String> path(JsonNode node) {
    List<String> names = new ArrayList<>();
    List<JsonNode> operands = operands(node);
    if (is(node, "COLUMN_REF")) {
      node.path("column_names").forEach(name -> names.add(name.asText()));
    } else if (!operands.isEmpty() && (isExtraction(node) || function(node).equals("unnest"))) {
      names.addAll(path(operands.getFirst()));
      if (isString(operands.getLast())) {
        names.add(operands.getLast().at("/literal/text").asText());
      }
    }
    return names;
  }

  /** Returns the objects of a tree, each after those that it contains. */
  static List<JsonNode> nodes(JsonNode tree) {
    List<JsonNode> nodes = new ArrayList<>();
    tree.forEach(child -> nodes.addAll(nodes(child)));
    if (tree.isObject()) {
      nodes.add(tree);
    }
    return nodes;
  }

  private String value(String expression) throws SQLException {
    return database.run("SELECT " + expression).getFirst().getFirst();
  }
}
