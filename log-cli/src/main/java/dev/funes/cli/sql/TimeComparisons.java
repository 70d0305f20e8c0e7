package dev.funes.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rewrites a syntax tree so that times and durations in text compare by their meaning (ADR 127).
 */
final class TimeComparisons {
  private static final Set<String> COLUMNS =
      Set.of("partition", "offset", "timestamp", "key", "value", "headers");
  private static final Pattern KEEPS_VALUE =
      Pattern.compile(
          "min|max|(first|last|any|nth)(_value)?|arg_?m(in|ax)(_null)?|m(in|ax)_by|lag|lead|nullif");
  private static final Pattern ORDERS_BY_SECOND =
      Pattern.compile("arg_?m(in|ax)(_null)?|m(in|ax)_by");

  private final Syntax syntax;
  private final Map<String, TextOrder> fields;
  private final Map<String, TextOrder> aliases = new HashMap<>();

  /** Takes the result of {@link JsonLayout#orders}. */
  TimeComparisons(Syntax syntax, Map<String, TextOrder> fields) {
    this.syntax = syntax;
    this.fields = fields;
  }

  /** Returns false if some comparison still uses the text. */
  boolean apply(JsonNode tree) throws SQLException {
    if (fields.values().stream().noneMatch(TextOrder::needsMacro)) {
      return true;
    }
    List<JsonNode> nodes = Syntax.nodes(tree);
    for (JsonNode node : nodes) {
      for (JsonNode column : node.path("select_list")) {
        if (!Syntax.alias(column).isEmpty()) {
          aliases.merge(SqlText.folded(Syntax.alias(column)), orderOf(column), TextOrder::with);
        }
      }
    }
    // Sorting comes first, because it copies expressions from the select list.
    for (JsonNode node : nodes) {
      sort(node);
    }
    for (JsonNode node : Syntax.nodes(tree)) {
      compare(node);
    }
    return nodes.stream().noneMatch(this::staysText);
  }

  private boolean staysText(JsonNode node) {
    return node.path("show_type").asText().equals("SUMMARY")
        || node.path("using_columns")
            .valueStream()
            .anyMatch(name -> orderOf(SqlText.folded(name.asText())).needsMacro())
        || (Syntax.function(node)
                .matches("greatest|least|median|quantile(_disc)?|list_(sort|min|max)")
            && Syntax.operands(node).stream().anyMatch(each -> orderOf(each).needsMacro()));
  }

  private TextOrder orderOf(String name) {
    return aliases.getOrDefault(
        name,
        COLUMNS.contains(name)
            ? TextOrder.NOT_TEXT
            : fields.getOrDefault(name, TextOrder.NOT_TEXT));
  }

  private TextOrder orderOf(JsonNode node) {
    List<String> path = Syntax.path(node).stream().map(SqlText::folded).toList();
    if (!path.isEmpty()) {
      String name = path.getLast();
      TextOrder ofField =
          path.size() > 1 ? fields.get(path.get(path.size() - 2) + "." + name) : null;
      return ofField != null ? ofField : orderOf(name);
    }
    if (node.path("subquery_type").asText().equals("SCALAR")) {
      return orderOf(node.at("/subquery/node/select_list/0"));
    }
    List<JsonNode> operands = Syntax.operands(node);
    if (Syntax.function(node).equals("->>") && Syntax.path(operands.getFirst()).contains("json")) {
      return fields.getOrDefault(
          SqlText.folded(operands.getLast().at("/literal/text").asText()), TextOrder.NOT_TEXT);
    }
    boolean isTopList = Syntax.function(node).matches("min|max") && operands.size() > 1;
    return !operands.isEmpty()
            && !isTopList
            && (Syntax.is(node, "OPERATOR_COALESCE")
                || KEEPS_VALUE.matcher(Syntax.function(node)).matches())
        ? orderOf(operands.getFirst())
        : TextOrder.NOT_TEXT;
  }

  private void compare(JsonNode node) throws SQLException {
    List<JsonNode> operands = new ArrayList<>(Syntax.operands(node));
    JsonNode candidates = node.at("/subquery/node/select_list/0");
    boolean isQuantified =
        node.path("subquery_type").asText().equals("ANY")
            && candidates.isObject()
            && !Syntax.is(candidates, "STAR");
    if (isQuantified) {
      operands.add(candidates);
    }
    String function = Syntax.function(node);
    TextOrder order =
        operands.stream().map(this::orderOf).filter(TextOrder::needsMacro).findFirst().orElse(null);
    if (order == null) {
      return;
    }
    if (isQuantified || node.path("type").asText().startsWith("COMPARE_")) {
      // A comparison with a number stays an error.
      if (operands.stream()
          .noneMatch(each -> each.at("/literal/kind").asText().matches("INTEGER|NUMERIC"))) {
        for (JsonNode operand : operands) {
          syntax.wrap(operand, order.macro());
        }
      }
    } else if (function.equals("min") || function.equals("max")) {
      ((ObjectNode) node)
          .put("function_name", "arg_" + function)
          .putObject("qualified_name")
          .putArray("path")
          .add("arg_" + function);
      ((ArrayNode) node.path("arguments")).insert(1, node.at("/arguments/0").<JsonNode>deepCopy());
      syntax.wrap(Syntax.operands(node).get(1), order.macro());
    } else if (ORDERS_BY_SECOND.matcher(function).matches() && operands.size() > 1) {
      wrap(operands.get(1));
    }
  }

  private void wrap(JsonNode expression) throws SQLException {
    TextOrder order = orderOf(expression);
    if (order.needsMacro()) {
      syntax.wrap(expression, order.macro());
    }
  }

  private void sort(JsonNode node) throws SQLException {
    if (node.has("class")) {
      for (JsonNode terms :
          List.of(node.path("orders"), node.path("arg_orders"), node.at("/order_bys/orders"))) {
        for (JsonNode term : terms) {
          wrap(term.path("expression"));
        }
      }
    }
    for (JsonNode modifier : node.path("modifiers")) {
      if (modifier.path("orders") instanceof ArrayNode terms && !terms.isEmpty()) {
        sortResult((ObjectNode) node, terms);
      }
    }
  }

  private void sortResult(ObjectNode query, ArrayNode terms) throws SQLException {
    JsonNode first = query;
    while (Syntax.is(first, "SET_OPERATION_NODE")) {
      first = first.at("/children/0");
    }
    List<JsonNode> columns = first.path("select_list").valueStream().toList();
    expandAll(terms, columns);
    boolean isUnion = Syntax.is(query, "SET_OPERATION_NODE");
    boolean isChanged = false;
    for (JsonNode term : terms) {
      JsonNode expression = term.path("expression");
      JsonNode column = resolve(expression, columns);
      TextOrder order = orderOf(column);
      if (order.needsMacro()) {
        Syntax.replace(
            expression,
            isUnion
                ? syntax
                    .select("SELECT " + SqlText.name(syntax.columnName(column)))
                    .at("/select_list/0")
                : column);
        if (query.path("aggregate_handling").asText().equals("FORCE_AGGREGATES")
            && !Syntax.path(column).isEmpty()) {
          syntax.wrap(expression, "any_value");
        }
        syntax.wrap(expression, order.macro());
        isChanged = true;
      }
    }
    if (isUnion && isChanged) { // A union cannot be sorted by an expression.
      ObjectNode outer = syntax.select("FROM (SELECT 1)");
      outer.set("modifiers", query.replace("modifiers", query.arrayNode()));
      ((ObjectNode) outer.at("/from_table/subquery")).putObject("node").setAll(query);
      query.removeAll().setAll(outer);
    }
  }

  /** Replaces ORDER BY ALL by the numbers of the columns. */
  private void expandAll(ArrayNode terms, List<JsonNode> columns) throws SQLException {
    if (terms.size() == 1
        && Syntax.is(terms.at("/0/expression"), "STAR")
        && Syntax.operands(terms.at("/0/expression")).isEmpty()
        && columns.stream().noneMatch(each -> Syntax.is(each, "STAR"))) {
      ObjectNode all = (ObjectNode) terms.remove(0);
      for (int number = 1; number <= columns.size(); number++) {
        terms.add(
            all.deepCopy()
                .<JsonNode>set(
                    "expression", syntax.select("SELECT " + number).at("/select_list/0")));
      }
    }
  }

  /** Returns the column that a number or a name in ORDER BY stands for, or else the expression. */
  private static JsonNode resolve(JsonNode expression, List<JsonNode> columns) {
    int number = expression.at("/literal/text").asInt();
    if (number > 0
        && number <= columns.size()
        && columns.stream().limit(number).noneMatch(each -> Syntax.is(each, "STAR"))) {
      return columns.get(number - 1);
    }
    JsonNode names = expression.path("column_names");
    for (JsonNode column : columns) {
      String name =
          Syntax.alias(column).isEmpty() && Syntax.is(column, "COLUMN_REF")
              ? Syntax.path(column).getLast()
              : Syntax.alias(column);
      if (names.size() == 1 && names.get(0).asText().equalsIgnoreCase(name)) {
        return column;
      }
    }
    if (names.size() == 1
        && !COLUMNS.contains(SqlText.folded(names.get(0).asText()))
        && columns.stream()
            .anyMatch(each -> each.path("relation_name").asText().equalsIgnoreCase("json"))) {
      JsonNode field = expression.deepCopy();
      ((ArrayNode) field.path("column_names")).insert(0, "json");
      return field;
    }
    return expression;
  }
}
