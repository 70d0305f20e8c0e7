package dev.funes.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * How a query uses names. It goes by the names alone, because the query is not yet bound.
 * Immutable.
 */
final class FieldUses {
  private static final Pattern LIST_FUNCTION =
      Pattern.compile("unnest|flatten|len|contains|(list|array)_(?!agg|value).*");
  private static final Pattern TAKES_ANY_TYPE =
      Pattern.compile(
          "->>|.*json.*|count|typeof|any_value|first|last|arg_m.*|list|array_agg|struct_pack");

  /** Fields as PARENT.NAME, or as *.NAME if their parent may be an alias. */
  private final Set<String> fields = new HashSet<>();

  private final Map<String, NavigableSet<String>> spellings = new HashMap<>();
  private final Set<String> expanded = new HashSet<>();
  private final Set<String> lists = new HashSet<>();
  private final Set<String> operands = new HashSet<>();

  FieldUses(JsonNode tree) {
    List<JsonNode> nodes = Syntax.nodes(tree);
    nodes.forEach(this::visit);
    for (JsonNode node : nodes.reversed()) {
      for (Set<String> use : List.of(expanded, lists, operands)) {
        if (node.has("alias") && use.contains(SqlText.folded(Syntax.alias(node)))) {
          use.add(name(node));
        }
      }
    }
  }

  private void visit(JsonNode node) {
    addPath(Syntax.path(node));
    node.path("using_columns").forEach(name -> operands.add(SqlText.folded(name.asText())));
    String function = Syntax.function(node);
    List<JsonNode> arguments = Syntax.operands(node);
    List<String> receiver =
        node.at("/qualified_name/path").valueStream().map(JsonNode::asText).toList();
    if (!function.isEmpty() && receiver.size() > 1) { // As in json.city.upper()
      addPath(receiver.subList(0, receiver.size() - 1));
      operands.add(SqlText.folded(receiver.get(receiver.size() - 2)));
    }
    if (Syntax.is(node, "STAR")) {
      expanded.add(SqlText.folded(node.path("relation_name").asText()));
    } else if (node.has("null_order")) {
      operands.add(name(node.path("expression")));
    } else if (arguments.isEmpty()) {
      return;
    } else if (LIST_FUNCTION.matcher(function).matches()
        || (Syntax.isExtraction(node) && !Syntax.isString(arguments.getLast()))) {
      lists.add(name(arguments.getFirst()));
      (function.equals("unnest") ? expanded : operands).add(name(arguments.getFirst()));
    } else if (!Syntax.isExtraction(node)
        && !TAKES_ANY_TYPE.matcher(function).matches()
        && !node.path("type").asText().matches("LAMBDA|OPERATOR_IS_.*")
        && !node.at("/type_expr/type_name").asText().matches("(?i)json|struct|map|list")) {
      arguments.forEach(each -> operands.add(name(each)));
    }
  }

  private void addPath(List<String> path) {
    for (int i = 1; i < path.size(); i++) {
      String name = SqlText.folded(path.get(i));
      fields.add(SqlText.folded(path.get(i - 1)) + "." + name);
      if (i == 1 && !path.getFirst().equalsIgnoreCase("json")) {
        fields.add("*." + name);
      }
      spellings.computeIfAbsent(name, _ -> new TreeSet<>()).add(path.get(i));
    }
  }

  private static String name(JsonNode node) {
    List<String> path = Syntax.path(node);
    return path.isEmpty() ? "" : SqlText.folded(path.getLast());
  }

  boolean hasPair(String parentAndName) {
    return fields.contains(SqlText.folded(parentAndName));
  }

  boolean readsField(String parent, String name) {
    return isExpanded(parent) || hasPair(parent + "." + name) || hasPair("*." + name);
  }

  boolean isExpanded(String name) {
    return expanded.contains(SqlText.folded(name));
  }

  boolean isList(String name) {
    return lists.contains(SqlText.folded(name));
  }

  /** Whether the query compares the field, sorts by it, or passes it to a function for scalars. */
  boolean isOperand(String name) {
    return operands.contains(SqlText.folded(name));
  }

  boolean spells(String field) {
    return spellingsOf(field).contains(field);
  }

  NavigableSet<String> spellingsOf(String field) {
    return spellings.getOrDefault(SqlText.folded(field), Collections.emptyNavigableSet());
  }
}
