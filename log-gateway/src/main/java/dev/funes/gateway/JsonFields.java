package dev.funes.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an object of RabbitMQ's JSON, and throws INVALID. As in RabbitMQ, booleans and numbers may
 * be strings, and an empty object may be an empty array.
 *
 * @param path names the object in errors; empty for the body
 */
public record JsonFields(JsonNode json, String path) {
  public JsonFields {
    if (!json.isObject() && !isBlank(json)) {
      throw new GatewayException(
          GatewayException.Kind.INVALID,
          (path.isEmpty() ? "the body" : path) + " must be an object");
    }
  }

  public boolean isEmpty(String name) {
    return isBlank(json.path(name));
  }

  public String text(String name) {
    if (!json.path(name).isTextual()) {
      throw invalid(name, json.has(name) ? "must be a string" : "is missing");
    }
    return json.path(name).asText();
  }

  public String text(String name, String absent) {
    return json.hasNonNull(name) ? text(name) : absent;
  }

  public String choice(String name, String... values) {
    if (!List.of(values).contains(text(name))) {
      throw invalid(name, "must be one of " + String.join(", ", values));
    }
    return text(name);
  }

  /** False if absent. */
  public boolean flag(String name) {
    return json.hasNonNull(name)
        && switch (json.path(name).asText()) {
          case "true" -> true;
          case "false" -> false;
          default -> throw invalid(name, "must be true or false");
        };
  }

  public JsonFields child(String name) {
    return new JsonFields(json.path(name), pathOf(name));
  }

  public List<JsonFields> children(String name) {
    JsonNode array = json.path(name);
    if (!array.isArray() && !isBlank(array)) {
      throw invalid(name, "must be an array");
    }
    return IntStream.range(0, array.size())
        .mapToObj(i -> new JsonFields(array.get(i), pathOf(name) + "[" + i + "]"))
        .toList();
  }

  /** Returns the fields that are not null. Integers are of type Long. */
  public Map<String, Object> values() {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      Object value = plain(field.getValue());
      if (value != null) {
        values.put(field.getKey(), value);
      }
    }
    return values;
  }

  public GatewayException invalid(String name, String problem) {
    return new GatewayException(GatewayException.Kind.INVALID, pathOf(name) + " " + problem);
  }

  public String pathOf(String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  private static boolean isBlank(JsonNode json) {
    return json.isMissingNode() || json.isNull() || (json.isContainerNode() && json.isEmpty());
  }

  private static @Nullable Object plain(JsonNode json) {
    if (json.isObject()) {
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      json.properties().forEach(field -> map.put(field.getKey(), plain(field.getValue())));
      return map;
    }
    if (json.isArray()) {
      List<@Nullable Object> list = new ArrayList<>();
      json.forEach(each -> list.add(plain(each)));
      return list;
    }
    if (json.isIntegralNumber() && json.canConvertToLong()) {
      return json.longValue();
    }
    if (json.isNumber()) {
      return json.doubleValue();
    }
    if (json.isBoolean()) {
      return json.booleanValue();
    }
    return json.textValue();
  }
}
