package dev.funes.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.keyword.RefValidator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A subschema as a comparison sees it.
 *
 * @param schema the compiled subschema, or null for one that accepts everything
 * @param keywords its keywords that restrict values, and that the comparison has not yet handled
 */
record JsonShape(@Nullable Schema schema, Set<String> keywords) {
  static final JsonShape ANY = new JsonShape(null, Set.of());

  private static final Set<String> ASSERTIONS =
      Set.of(
          """
          $ref $dynamicRef $recursiveRef type enum const allOf anyOf oneOf not if then else
          minimum maximum exclusiveMinimum exclusiveMaximum multipleOf minLength maxLength pattern
          items prefixItems additionalItems unevaluatedItems minItems maxItems uniqueItems contains
          minContains maxContains properties patternProperties additionalProperties required
          unevaluatedProperties propertyNames minProperties maxProperties dependencies
          dependentRequired dependentSchemas\
          """
              .split("\\s", -1));

  static JsonShape of(Schema schema) {
    Set<String> keywords = new TreeSet<>();
    schema.getSchemaNode().fieldNames().forEachRemaining(keywords::add);
    keywords.retainAll(ASSERTIONS);
    keywords.retainAll(schema.getSchemaContext().getDialect().getKeywords().keySet());
    int draft = schema.getSchemaContext().getDialect().getSpecificationVersion().getOrder();
    if (keywords.contains("$ref") && draft < SpecificationVersion.DRAFT_2019_09.getOrder()) {
      keywords.retainAll(Set.of("$ref"));
    }
    return new JsonShape(schema, keywords);
  }

  /** Identifies the shape within one schema and its references. */
  String id() {
    return schema == null ? "" : schema.getSchemaLocation() + " " + keywords;
  }

  boolean isFalse() {
    return schema != null
        && schema.getSchemaNode().isBoolean()
        && !schema.getSchemaNode().asBoolean();
  }

  boolean isAny() {
    return keywords.isEmpty() && !isFalse();
  }

  boolean has(String keyword) {
    return keywords.contains(keyword);
  }

  JsonNode get(String keyword) {
    return schema != null && has(keyword)
        ? schema.getSchemaNode().path(keyword)
        : JsonNodeFactory.instance.missingNode();
  }

  JsonShape without(String keyword) {
    Set<String> rest = new TreeSet<>(keywords);
    rest.remove(keyword);
    return new JsonShape(schema, rest);
  }

  /** The subschema of a keyword, or of a name or index below it. */
  JsonShape child(String keyword, Object... below) {
    if (schema == null || !has(keyword)) {
      return ANY;
    }
    JsonNode node = get(keyword);
    var location = schema.getSchemaLocation().append(keyword);
    for (Object step : below) {
      node = step instanceof Integer index ? node.path(index) : node.path(step.toString());
      location = location.append(step.toString());
    }
    return node.isMissingNode()
        ? ANY
        : of(schema.getSchemaContext().newSchema(location, node, schema));
  }

  List<JsonShape> children(String keyword) {
    return IntStream.range(0, get(keyword).size()).mapToObj(i -> child(keyword, i)).toList();
  }

  /** The subschema that {@code $ref} names. */
  JsonShape target() {
    for (var validator : Objects.requireNonNull(schema).getValidators()) {
      if (validator instanceof RefValidator ref) {
        return of(ref.getSchemaRef().getSchema());
      }
    }
    throw new SchemaException("$ref is not a reference");
  }

  /** The types that the shape allows. A number is an "integer" or a "fraction". */
  Set<String> types() {
    Set<String> types = new TreeSet<>();
    if (!has("type")) {
      types.addAll(List.of("null", "boolean", "number", "string", "array", "object"));
    } else if (get("type").isArray()) {
      get("type").forEach(type -> types.add(type.asText()));
    } else {
      types.add(get("type").asText());
    }
    if (types.remove("number")) {
      types.addAll(List.of("integer", "fraction"));
    }
    return types;
  }

  Set<String> names(String keyword) {
    Set<String> names = new TreeSet<>();
    get(keyword).fieldNames().forEachRemaining(names::add);
    if (get(keyword).isArray()) {
      get(keyword).forEach(name -> names.add(name.asText()));
    }
    return names;
  }
}
