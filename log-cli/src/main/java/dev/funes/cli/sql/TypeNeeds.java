package dev.funes.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the fields whose type a query relies on, because it compares them, sorts by them or
 * computes with them. It goes by names, and counts every use that it does not know to be harmless.
 * Immutable.
 */
final class TypeNeeds {
  private static final Pattern TAKES_ANY_TYPE =
      Pattern.compile("->>|json_.*|to_json|count|typeof|!?~~\\*?|regexp_.*|starts_with|ends_with");

  private final Set<String> needed = new HashSet<>();
  private boolean testsJson;

  TypeNeeds(JsonNode tree) {
    Set<JsonNode> harmless = Collections.newSetFromMap(new IdentityHashMap<>());
    List<JsonNode> nodes = Syntax.nodes(tree);
    for (JsonNode node : nodes) {
      List<JsonNode> operands = Syntax.operands(node);
      boolean isNullTest = node.path("type").asText().matches("OPERATOR_IS_(NOT_)?NULL");
      testsJson |= isNullTest && name(operands.getFirst()).equals("json");
      if (isNullTest || takesAnyType(node, operands)) {
        harmless.addAll(operands);
      }
      node.path("group_expressions").forEach(harmless::add);
    }
    JsonNode query = tree.at("/statements/0/node");
    List<JsonNode> columns = query.path("select_list").valueStream().toList();
    IntStream.range(0, columns.size())
        .filter(i -> !sortsBy(query, i + 1, columns.get(i)))
        .forEach(i -> harmless.add(columns.get(i)));
    nodes.stream().filter(node -> !harmless.contains(node)).forEach(node -> needed.add(name(node)));
  }

  private static boolean takesAnyType(JsonNode node, List<JsonNode> operands) {
    return Syntax.is(node, "OPERATOR_CAST")
        || Syntax.isExtraction(node)
        || Syntax.function(node).equals("unnest")
        || TAKES_ANY_TYPE.matcher(Syntax.function(node)).matches()
        || (node.path("type").asText().matches("COMPARE_(NOT)?EQUAL")
            && operands.stream().anyMatch(Syntax::isString));
  }

  private static boolean sortsBy(JsonNode query, int number, JsonNode column) {
    return query
        .path("modifiers")
        .valueStream()
        .flatMap(modifier -> modifier.path("orders").valueStream())
        .map(term -> term.path("expression"))
        .anyMatch(term ->
            Syntax.is(term, "STAR")
                || term.at("/literal/text").asInt() == number
                || (!Syntax.alias(column).isEmpty()
                    && Syntax.nodes(term).stream()
                        .anyMatch(
                            part -> name(part).equals(SqlText.folded(Syntax.alias(column))))));
  }

  private static String name(JsonNode node) {
    List<String> path = Syntax.path(node);
    return path.isEmpty() ? "" : SqlText.folded(path.getLast());
  }

  boolean reliesOn(String field) {
    return needed.contains(SqlText.folded(field));
  }

  /** True if the query asks whether {@code json} is NULL, and so expects values without fields. */
  boolean testsJson() {
    return testsJson;
  }
}
