package dev.funes.schema.common;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.schema.ValueDetails;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How a key or value was encoded, so that its JSON form can be encoded in the same way again.
 *
 * @param guid that of its schema, which unlike an id means the same in every registry
 * @param message the full name of a Protobuf message, or empty
 * @param isInHeader whether a header named the schema
 */
public record ValueOrigin(String guid, String message, boolean isInHeader, ValueDetails details) {
  public static final ValueOrigin NONE = new ValueOrigin("", "", false, ValueDetails.NONE);

  /** Takes the result of {@link #toJson} or an empty text. Throws {@link InvalidValueException}. */
  public static ValueOrigin parse(String text) {
    if (text.isEmpty()) {
      return NONE;
    }
    JsonNode json = JsonInput.schema(text);
    if (!json.isObject()) {
      throw JsonInput.expected("an object as the origin", json);
    }
    Map<String, String> branches = new LinkedHashMap<>();
    json.path("branches").forEachEntry((path, name) -> branches.put(path, name.asText()));
    return new ValueOrigin(
        json.path("guid").asText(),
        json.path("message").asText(),
        json.path("header").asBoolean(),
        new ValueDetails(branches, json.path("inexact").asBoolean()));
  }

  public String toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("guid", guid);
    json.put("message", message);
    json.put("header", isInHeader);
    json.put("branches", details.branches());
    json.put("inexact", details.isInexact());
    json.values().removeAll(List.of("", false, Map.of()));
    return JsonOutput.write(json);
  }
}
