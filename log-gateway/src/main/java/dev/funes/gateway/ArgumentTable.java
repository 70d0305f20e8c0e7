package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a queue, exchange or binding as they were declared, with the types of JSON.
 * Tables that differ only in their order are equal. Immutable.
 */
public final class ArgumentTable {
  /** Of the table as JSON, in UTF-8. */
  public static final int BYTES_MAX = 8 << 10;

  /** Of tables and arrays within an argument. A definitions file must be able to hold them. */
  public static final int DEPTH_MAX = 10;

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_LONG_FOR_INTS);

  public static final ArgumentTable EMPTY = new ArgumentTable(JSON.createObjectNode());

  private final ObjectNode fields;

  private ArgumentTable(ObjectNode fields) {
    this.fields = fields;
  }

  /**
   * Copies a table whose values are null, strings, numbers, booleans, or lists or maps of those.
   * Throws LIMIT if it is too large or too deep.
   */
  public static ArgumentTable of(Map<String, ? extends @Nullable Object> values) {
    ArgumentTable table = ofAnySize(values);
    table.requireStorable();
    return table;
  }

  /**
   * Like {@link #of}, for a declaration that may store nothing. One that repeats a queue without a
   * stored table may have any size.
   */
  static ArgumentTable ofAnySize(Map<String, ? extends @Nullable Object> values) {
    if (values.isEmpty()) {
      return EMPTY;
    }
    ObjectNode table = JSON.valueToTree(values);
    // Reading the text gives every value the type that it has after it is stored.
    return parse(table.toString()).orElseGet(() -> new ArgumentTable(table));
  }

  /** Throws LIMIT if the table is too large or too deep. */
  public void requireStorable() {
    requireDepth(fields, 0);
    GatewayLimits.require(
        "the bytes of the arguments as JSON", toString().getBytes(UTF_8).length, BYTES_MAX);
  }

  /** Reads the stored form. Empty unless it is a JSON object within the limits. */
  public static Optional<ArgumentTable> parse(String json) {
    if (json.isEmpty() || json.length() > BYTES_MAX) {
      return Optional.empty();
    }
    try {
      if (JSON.readTree(json) instanceof ObjectNode table) {
        requireDepth(table, 0);
        return Optional.of(new ArgumentTable(table));
      }
      return Optional.empty();
    } catch (JsonProcessingException | GatewayException e) {
      return Optional.empty();
    }
  }

  public boolean isEmpty() {
    return fields.isEmpty();
  }

  public boolean has(String name) {
    return fields.has(name);
  }

  /** Empty unless the argument is a string. */
  public Optional<String> text(String name) {
    return Optional.ofNullable(fields.path(name).textValue());
  }

  /** Returns a mutable copy without the null arguments. Integers are of type Long. */
  public Map<String, Object> values() {
    return new JsonFields(fields, "").values();
  }

  public ArgumentTable without(Collection<String> names) {
    return new ArgumentTable(json().remove(names));
  }

  /** Returns a mutable copy. */
  public ObjectNode json() {
    return fields.deepCopy();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ArgumentTable that && fields.equals(that.fields);
  }

  @Override
  public int hashCode() {
    return fields.hashCode();
  }

  /** The stored form. */
  @Override
  public String toString() {
    return fields.toString();
  }

  private static void requireDepth(JsonNode value, int depth) {
    if (value.isContainerNode()) {
      GatewayLimits.require("the nesting of an argument", depth, DEPTH_MAX);
      value.forEach(each -> requireDepth(each, depth + 1));
    }
  }
}
