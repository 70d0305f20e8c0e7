package dev.funes.schema.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.common.NameExpansion;
import java.util.Set;
import org.apache.avro.Schema.Field;
import org.jspecify.annotations.Nullable;

/** Rewrites the JSON of an Avro schema. */
final class AvroJson {
  private static final int NAME_CHARS_MAX = 500;
  private static final String DEFAULT = "funes.default";
  private static final Set<String> NAMED = Set.of("record", "error", "enum", "fixed");
  private static final Set<String> PRIMITIVE =
      Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

  private final NameExpansion names = new NameExpansion();

  private AvroJson() {}

  /**
   * Moves the defaults of fields to a property. The library's check of a default takes exponential
   * time for nested unions, and does not end for a default that contains itself.
   */
  static JsonNode forParser(JsonNode schema) {
    return new AvroJson().rewrite(schema.deepCopy(), "", true);
  }

  /** The default of a field that was parsed from {@link #forParser}, as JSON text. */
  static @Nullable String defaultOf(Field field) {
    return field.getProp(DEFAULT);
  }

  /** Unlike Avro's canonical form, this one keeps defaults, aliases, logical types and docs. */
  static String canonical(JsonNode schema) {
    return JsonOutput.canonical(new AvroJson().rewrite(schema.deepCopy(), "", false));
  }

  /** Gives every type its full name and its shortest form. */
  private JsonNode rewrite(JsonNode type, String namespace, boolean forParser) {
    names.add(namespace.length());
    if (type.isTextual()) {
      // The library also looks for a short name among the types without a namespace.
      return forParser || PRIMITIVE.contains(type.asText())
          ? type
          : TextNode.valueOf(full(type.asText(), namespace));
    }
    if (type instanceof ArrayNode union) {
      for (int i = 0; i < union.size(); i++) {
        union.set(i, rewrite(union.get(i), namespace, forParser));
      }
    }
    if (!(type instanceof ObjectNode object)) {
      return type;
    }
    String kind = object.path("type").asText();
    if (object.size() == 1 && PRIMITIVE.contains(kind)) {
      return TextNode.valueOf(kind);
    }
    String inner = namespace;
    if (NAMED.contains(kind) && object.path("name").isTextual()) {
      String name = full(object.path("name").asText(), object.path("namespace").asText(namespace));
      if (name.length() > NAME_CHARS_MAX) {
        throw new InvalidSchemaException(
            "the name "
                + SafeText.brief(name)
                + " is longer than "
                + NAME_CHARS_MAX
                + " characters");
      }
      inner = name.substring(0, Math.max(0, name.lastIndexOf('.')));
      names.add((long) inner.length() * object.path("aliases").size());
      object.put("name", name.substring(name.lastIndexOf('.') + 1)).put("namespace", inner);
    }
    String child = kind.equals("array") ? "items" : "values";
    if ((kind.equals("array") || kind.equals("map")) && object.has(child)) {
      object.set(child, rewrite(object.get(child), inner, forParser));
    }
    for (JsonNode member : object.path("fields")) {
      if (member instanceof ObjectNode field && field.has("type")) {
        field.set("type", rewrite(field.get("type"), inner, forParser));
        if (forParser) {
          field.remove(DEFAULT);
          if (field.has("default")) {
            field.put(DEFAULT, field.remove("default").toString());
          }
        }
      }
    }
    return object;
  }

  private static String full(String name, String namespace) {
    return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
  }
}
