package dev.funes.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.common.WorkBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tries to prove that a reader's JSON Schema accepts every value of a writer's. What it cannot
 * prove is a problem. Each method returns the problems that it finds.
 */
final class JsonComparison {
  private static final int STEPS_PER_PAIR = 25;
  private static final List<String> MUST_BE_EQUAL =
      List.of(
          "not",
          "if",
          "then",
          "else",
          "contains",
          "minContains",
          "maxContains",
          "propertyNames",
          "dependencies",
          "dependentRequired",
          "dependentSchemas",
          "patternProperties");
  // These depend on the keywords around them.
  private static final List<String> UNSUPPORTED =
      List.of("unevaluatedItems", "unevaluatedProperties", "$dynamicRef", "$recursiveRef");
  private static final List<List<String>> GROUPS =
      List.of(List.of("if", "then", "else"), List.of("contains", "minContains", "maxContains"));

  private record Problem(String path, String text) {}

  private final WorkBudget budget = WorkBudget.forSchema();
  // Pairs that are being compared, or have been found compatible, in the order of their visits.
  private final LinkedHashSet<String> assumed = new LinkedHashSet<>();

  private JsonComparison() {}

  static void compare(Schema reader, Schema writer, BreakingChanges problems) {
    try {
      new JsonComparison()
          .covers(JsonShape.of(reader), JsonShape.of(writer), "")
          .forEach(problem -> problems.add(problem.path(), problem.text()));
    } catch (SchemaException | ArithmeticException e) {
      problems.add("", "the schemas cannot be compared: " + SafeText.of(e));
    }
  }

  private List<Problem> covers(JsonShape reader, JsonShape writer, String path) {
    String pair = reader.id() + " " + writer.id();
    budget.spend(STEPS_PER_PAIR + pair.length() / 8);
    int before = assumed.size();
    if (reader.isAny() || writer.isFalse() || !assumed.add(pair)) {
      return List.of();
    }
    List<Problem> problems = combinators(reader, writer, path);
    // What was proved under a false assumption does not hold.
    while (!problems.isEmpty() && assumed.size() > before) {
      assumed.removeLast();
    }
    budget.spend(problems.size());
    return problems;
  }

  private List<Problem> combinators(JsonShape reader, JsonShape writer, String path) {
    if (reader.isFalse()) {
      return problem(path, "the writer allows it, but the reader does not");
    }
    if (writer.keywords().equals(Set.of("$ref"))) {
      return covers(reader, writer.target(), path);
    }
    if (same(reader, writer, reader.keywords()) && reader.keywords().equals(writer.keywords())) {
      return List.of();
    }
    if (writer.has("enum") || writer.has("const")) {
      return values(reader, writer, path);
    }
    if (reader.has("$ref") || reader.has("allOf")) {
      List<Problem> problems = new ArrayList<>();
      parts(reader).forEach(part -> problems.addAll(covers(part, writer, path)));
      return List.copyOf(problems);
    }
    List<Problem> problems = union(reader, writer, path);
    if (!problems.isEmpty() && (writer.has("$ref") || writer.has("allOf"))) {
      return parts(writer).stream().anyMatch(part -> covers(reader, part, path).isEmpty())
          ? List.of()
          : problems;
    }
    return List.copyOf(problems);
  }

  /** Subschemas that a value must all match. */
  private static List<JsonShape> parts(JsonShape shape) {
    List<JsonShape> parts = new ArrayList<>(shape.children("allOf"));
    if (shape.has("$ref")) {
      parts.add(shape.target());
    }
    parts.add(shape.without("$ref").without("allOf"));
    return parts;
  }

  private List<Problem> union(JsonShape reader, JsonShape writer, String path) {
    List<Problem> problems = new ArrayList<>();
    for (String keyword : List.of("anyOf", "oneOf")) {
      if (reader.has(keyword) && same(reader, writer, Set.of(keyword))) {
        return covers(reader.without(keyword), writer, path);
      }
    }
    for (String keyword : List.of("anyOf", "oneOf")) {
      if (writer.has(keyword)) {
        writer.children(keyword).forEach(branch -> problems.addAll(covers(reader, branch, path)));
        return problems.isEmpty() || covers(reader, writer.without(keyword), path).isEmpty()
            ? List.of()
            : problems;
      }
    }
    for (String keyword : List.of("anyOf", "oneOf")) {
      if (reader.has(keyword)) {
        problems.addAll(covers(reader.without(keyword), writer, path));
        List<JsonShape> candidates =
            reader.children(keyword).stream()
                .filter(branch -> !disjoint(branch, writer, true))
                .toList();
        if (candidates.size() == 1) {
          problems.addAll(covers(candidates.getFirst(), writer, path));
        } else if (keyword.equals("oneOf")
            || candidates.stream().noneMatch(branch -> covers(branch, writer, path).isEmpty())) {
          problems.add(
              new Problem(
                  path,
                  "no single branch of the reader's " + keyword + " accepts the writer's values"));
        }
        return problems;
      }
    }
    return keywords(reader, writer, path);
  }

  /** Whether no value matches both, judged by types, constants and required constant fields. */
  private boolean disjoint(JsonShape first, JsonShape second, boolean descend) {
    budget.spend(STEPS_PER_PAIR);
    if (first.has("$ref") || second.has("$ref")) {
      return first.has("$ref")
          ? disjoint(first.target(), second, descend)
          : disjoint(first, second.target(), descend);
    }
    if (Collections.disjoint(first.types(), second.types())) {
      return true;
    }
    if (second.has("enum") || second.has("const")) {
      return constants(second).stream().noneMatch(value -> accepts(first, value));
    }
    return descend
        && second.types().equals(Set.of("object"))
        && second.names("required").stream()
            .anyMatch(name ->
                disjoint(first.child("properties", name), second.child("properties", name), false));
  }

  private List<Problem> values(JsonShape reader, JsonShape writer, String path) {
    return constants(writer).stream()
        .filter(value -> accepts(writer, value) && !accepts(reader, value))
        .map(value ->
            new Problem(path, "the reader rejects the writer's value " + SafeText.brief(value)))
        .toList();
  }

  private static List<JsonNode> constants(JsonShape shape) {
    return shape.has("const")
        ? List.of(shape.get("const"))
        : shape.get("enum").valueStream().toList();
  }

  private boolean accepts(JsonShape shape, JsonNode value) {
    Schema schema = shape.schema();
    return schema == null || JsonValidation.errors(schema, value, budget).isEmpty();
  }

  private List<Problem> keywords(JsonShape reader, JsonShape writer, String path) {
    List<Problem> problems = new ArrayList<>();
    Set<String> allowed = reader.types();
    if (!allowed.containsAll(writer.types())) {
      return problem(
          path,
          writer.has("type")
              ? "the reader's type "
                  + reader.get("type")
                  + " does not include the writer's type "
                  + writer.get("type")
              : "the writer allows any type here, but the reader only " + reader.get("type"));
    }
    for (String keyword : reader.keywords()) {
      List<String> group =
          GROUPS.stream().filter(each -> each.contains(keyword)).findAny().orElse(List.of(keyword));
      if (UNSUPPORTED.contains(keyword)
          || (MUST_BE_EQUAL.contains(keyword) && !same(reader, writer, group))) {
        problems.add(
            new Problem(
                path, "a change that involves " + keyword + " cannot be shown to be compatible"));
      } else if (keyword.equals("enum") || keyword.equals("const")) {
        problems.add(new Problem(path, "only the reader restricts the values with " + keyword));
      }
    }
    for (String type : writer.types()) {
      for (String keyword : JsonBounds.stricter(reader, writer, type)) {
        problems.add(
            new Problem(
                path,
                "the reader's "
                    + keyword
                    + " "
                    + SafeText.brief(reader.get(keyword))
                    + " rejects values that the writer allows"));
      }
      if (type.equals("object")) {
        properties(reader, writer, path, problems);
      } else if (type.equals("array")) {
        int tuple = Math.max(tuple(reader).size(), tuple(writer).size());
        for (int i = 0; i <= tuple; i++) {
          problems.addAll(
              covers(item(reader, i), item(writer, i), path + (i == tuple ? "[]" : "[" + i + "]")));
        }
      }
    }
    return problems;
  }

  private void properties(JsonShape reader, JsonShape writer, String path, List<Problem> problems) {
    Set<String> required = reader.names("required");
    required.removeAll(writer.names("required"));
    required.forEach(name ->
        problems.add(
            new Problem(
                BreakingChanges.child(path, name),
                "the reader requires it, but the writer does not")));
    Set<String> names = reader.names("properties");
    names.addAll(writer.names("properties"));
    for (String name : names) {
      boolean written = writer.get("properties").has(name);
      JsonShape theirs = property(writer, name);
      List<Problem> found =
          covers(property(reader, name), theirs, BreakingChanges.child(path, name));
      if (!found.isEmpty() && !written && theirs.isAny() && !writer.has("additionalProperties")) {
        found =
            problem(
                BreakingChanges.child(path, name),
                "the reader restricts it, but the writer allows any value because it lacks \"additionalProperties\": false");
      }
      problems.addAll(found);
    }
    JsonShape others =
        writer.has("patternProperties") && !reader.has("patternProperties")
            ? JsonShape.ANY
            : writer.child("additionalProperties");
    if (!covers(reader.child("additionalProperties"), others, path).isEmpty()) {
      problems.add(
          new Problem(
              path, "the reader's additionalProperties rejects fields that the writer allows"));
    }
  }

  /** Returns a subschema that applies to the name. That of a pattern may apply as well. */
  private JsonShape property(JsonShape shape, String name) {
    Schema schema = shape.schema();
    if (schema == null || shape.get("properties").has(name)) {
      return shape.child("properties", name);
    }
    return shape.names("patternProperties").stream()
        .filter(pattern -> JsonValidation.matches(schema, pattern, name, budget))
        .findFirst()
        .map(pattern -> shape.child("patternProperties", pattern))
        .orElseGet(() -> shape.child("additionalProperties"));
  }

  private static JsonNode tuple(JsonShape shape) {
    return shape.get(shape.get("items").isArray() ? "items" : "prefixItems");
  }

  private static JsonShape item(JsonShape shape, int index) {
    boolean old = shape.get("items").isArray();
    return index < tuple(shape).size()
        ? shape.child(old ? "items" : "prefixItems", index)
        : shape.child(old ? "additionalItems" : "items");
  }

  /** Whether the keywords have equal text and no reference, whose target may have changed. */
  private boolean same(JsonShape reader, JsonShape writer, Iterable<String> keywords) {
    Schema ours = reader.schema();
    Schema theirs = writer.schema();
    if (ours == null || theirs == null || !draft(ours).equals(draft(theirs))) {
      return false;
    }
    for (String keyword : keywords) {
      String text = JsonOutput.canonical(reader.get(keyword));
      budget.spend(text.length() / 16);
      if (keyword.startsWith("$")
          || text.contains("\"$ref\":")
          || text.contains("\"$dynamicRef\":")
          || text.contains("\"$recursiveRef\":")
          || !text.equals(JsonOutput.canonical(writer.get(keyword)))) {
        return false;
      }
    }
    return true;
  }

  private static String draft(Schema schema) {
    return schema.getSchemaContext().getDialect().getId();
  }

  private static List<Problem> problem(String path, String text) {
    return List.of(new Problem(path, text));
  }
}
