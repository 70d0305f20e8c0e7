package dev.funes.cli.sql;

import dev.funes.record.SchemaHeader;
import dev.funes.schema.ValueType;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The column {@code json} of one topic, or the fields of its keys. If the topic has objects, they
 * alone decide its type, so that a stray number or string does not take the types of all fields
 * away. Thread-safe.
 */
final class JsonColumn {
  /** A struct needs a field, and unlike a map, it makes a misspelled name an error. */
  private static final String PLACEHOLDER = "no such field";

  private final String topic;
  private final boolean isKey;
  private final ParsedQuery query;
  private final JsonShape objects;
  private final JsonShape others;
  private boolean usesDoubles;
  private @Nullable JsonLayout layout;

  JsonColumn(String topic, SchemaHeader part, ParsedQuery query) {
    this.isKey = part == SchemaHeader.KEY;
    this.topic = topic;
    this.query = query;
    this.objects = new JsonShape(query::mentions);
    this.others = new JsonShape(query::mentions);
  }

  boolean wants(String field) {
    return isKey || query.usesField(field);
  }

  /** Returns a column that has seen no value yet. */
  JsonColumn emptyCopy() {
    return new JsonColumn(topic, isKey ? SchemaHeader.KEY : SchemaHeader.VALUE, query);
  }

  /** Gives the selected fields a type, unless values do. */
  synchronized void declare(ValueType type, Predicate<String> fields) {
    boolean isObject = type instanceof ValueType.Struct || type instanceof ValueType.MapOf;
    (isObject ? objects : others).declare(type, fields.and(this::wants), fields);
    layout = null;
  }

  /** Widens the type for a tree of {@link JsonValues}. */
  synchronized void add(Object value) {
    layout = null;
    (isObject(value) ? objects : others).add(value);
  }

  synchronized boolean holds(Object value) {
    return isObject(value) || objects.kinds().isEmpty();
  }

  private static boolean isObject(Object value) {
    return value instanceof Map || value instanceof JsonValues.DeclaredMap;
  }

  /** From now on, fields with long fractions are DOUBLE. */
  synchronized void useDoubles() {
    usesDoubles = true;
    layout = null;
  }

  /** Call it when the query's names of fields have changed. */
  synchronized void refresh() {
    layout = null;
  }

  synchronized JsonLayout layout() {
    if (layout == null) {
      layout =
          new JsonLayout(
              topic,
              isKey ? "key" : "json",
              objects.kinds().isEmpty() ? others : objects,
              query,
              usesDoubles);
    }
    return layout;
  }

  synchronized boolean isUnknown() {
    return objects.kinds().isEmpty() && others.kinds().isEmpty();
  }

  synchronized boolean lacksType() {
    return !needsPlaceholder() && layout().lacksType();
  }

  private boolean needsPlaceholder() {
    return objects.kinds().equals(Set.of(JsonShape.Kind.STRUCT))
        && objects.fields().isEmpty()
        && !objects.omitsFields()
        && (!wants(PLACEHOLDER) || query.expandsJson());
  }

  /** The SQL that gives the column its type. */
  synchronized String expression() {
    String input = isKey ? QueryRewrite.KEY_JSON : "json";
    if (needsPlaceholder() || (isUnknown() && query.expandsJson())) {
      return "{" + SqlText.literal(PLACEHOLDER) + ": " + input + "}";
    }
    if (isUnknown()) {
      // It is always NULL, but has every field, so a query of an empty range is valid.
      return input + "::VARIANT";
    }
    String readable = layout().type().sql("VARCHAR");
    String sql = layout().type().sql("BLOB");
    String read = "from_json(" + input + ", " + SqlText.literal(JsonValues.toJson(readable)) + ")";
    return readable.equals(sql) ? read : read + "::" + sql;
  }
}
