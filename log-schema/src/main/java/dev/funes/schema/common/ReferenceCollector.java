package dev.funes.schema.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects the schemas that a schema refers to, directly or not. */
public final class ReferenceCollector {
  private ReferenceCollector() {}

  /** Checks the types, the number and the size of all references, and returns them by name. */
  public static Map<String, Schema> flatten(
      SchemaType type, String text, Map<String, Schema> direct) {
    Map<String, Schema> all = new TreeMap<>();
    long bytes = text.getBytes(UTF_8).length;
    Set<Schema> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    var pending = new ArrayDeque<>(new TreeMap<>(direct).entrySet());
    while (!pending.isEmpty()) {
      Map.Entry<String, Schema> next = pending.remove();
      String name = SafeText.brief(next.getKey());
      Schema schema = next.getValue();
      if (schema.type() != type) {
        throw new InvalidSchemaException(
            "the reference " + name + " has the type " + schema.type() + " instead of " + type);
      }
      Schema known = all.putIfAbsent(next.getKey(), schema);
      if (known == null) {
        bytes += schema.text().getBytes(UTF_8).length;
      } else if (!known.outline().equals(schema.outline())) {
        throw new InvalidSchemaException("two different schemas are referred to as " + name);
      }
      if (all.size() > SchemaLimits.REFERENCES_MAX) {
        throw new InvalidSchemaException(
            "the schema has more than " + SchemaLimits.REFERENCES_MAX + " references");
      }
      if (bytes > SchemaLimits.totalBytesMax(type)) {
        throw new InvalidSchemaException(
            "the schema and its references are larger than "
                + SchemaLimits.totalBytesMax(type)
                + " bytes");
      }
      if (visited.add(schema)) {
        pending.addAll(schema.references().entrySet());
      }
    }
    return all;
  }

  /** Whether two schemas and all their references have the same canonical forms. */
  static boolean same(Schema one, Schema other) {
    return one.canonical().equals(other.canonical()) && forms(one).equals(forms(other));
  }

  public static InvalidSchemaException missing(String what, String name) {
    return new InvalidSchemaException(
        "%s %s is not among the references; register it and add it as a reference, because files and URLs are never read"
            .formatted(what, SafeText.brief(name)));
  }

  private static Map<String, String> forms(Schema schema) {
    Map<String, String> forms = new HashMap<>();
    flatten(schema.type(), "", schema.references())
        .forEach((name, reference) -> forms.put(name, reference.canonical()));
    return forms;
  }
}
