package dev.funes.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** For a filter on the body, {@code {"a.b": 1}} and {@code {"a": {"b": 1}}} are the same. */
final class DottedKeys {
  /** A key with more parts is not split, which bounds the nesting. */
  private static final int PARTS_MAX = 16;

  private DottedKeys() {}

  static List<String> parts(String key) {
    String[] parts = key.split("\\.", PARTS_MAX + 1);
    return parts.length > PARTS_MAX ? List.of(key) : List.of(parts);
  }

  /** Replaces each dotted key in the document with nested objects. */
  static void expand(JsonNode document) {
    document.forEach(DottedKeys::expand);
    if (!(document instanceof ObjectNode object)) {
      return;
    }
    for (String key :
        object
            .propertyStream()
            .map(each -> each.getKey())
            .filter(key -> key.contains("."))
            .toList()) {
      List<String> parts = parts(key);
      JsonNode value = object.remove(key);
      for (String part : parts.subList(1, parts.size()).reversed()) {
        value = object.objectNode().set(part, value);
      }
      merge(object, parts.getFirst(), value);
    }
  }

  /** Two values of one key that are not both objects become an array, which stands for each. */
  private static void merge(ObjectNode into, String key, JsonNode value) {
    switch (into.get(key)) {
      case null -> into.set(key, value);
      case ObjectNode known when value.isObject() ->
          value.properties().forEach(each -> merge(known, each.getKey(), each.getValue()));
      case ArrayNode known -> known.add(value);
      case JsonNode known -> into.putArray(key).add(known).add(value);
    }
  }
}
