package dev.funes.broker.schema;

import dev.funes.proto.v1.StoredSchema;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import dev.funes.schema.parser.SchemaParser;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Caches parsed schemas by id, which never changes its meaning. Thread-safe. */
final class ParsedSchemas {

  /** Of schema text. A parsed schema takes several times as much heap. */
  private static final long WEIGHT_MAX = 8 << 20;

  private static final long OVERHEAD_WEIGHT = 1 << 10;

  /** The weight includes the references, because a parsed schema may contain copies of them. */
  private record Cached(Schema schema, long weight) {}

  private final LinkedHashMap<Integer, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
  private long weight;

  /** Parses the schema of an existing id unless it is cached, so it may take long. */
  Schema get(RegistrySnapshot registry, int id) {
    return load(registry, id, new HashMap<>()).schema();
  }

  /** Parses a schema whose references have these ids. */
  Schema parse(RegistrySnapshot registry, StoredSchema stored) {
    return parse(registry, stored, new HashMap<>()).schema();
  }

  /** The map keeps a reference that is reached twice from being parsed twice after an eviction. */
  private Cached load(RegistrySnapshot registry, int id, Map<Integer, Cached> loaded) {
    Cached found = loaded.containsKey(id) ? loaded.get(id) : cached(id);
    if (found == null) {
      found =
          parse(
              registry,
              registry.stored(id).toBuilder().setSchema(registry.schema(id)).build(),
              loaded);
      add(id, found);
    }
    loaded.put(id, found);
    return found;
  }

  private Cached parse(
      RegistrySnapshot registry, StoredSchema stored, Map<Integer, Cached> loaded) {
    var source = stored.getSchema();
    Map<String, Schema> references = new LinkedHashMap<>();
    long total = OVERHEAD_WEIGHT + source.getText().length();
    for (int i = 0; i < source.getReferencesCount(); i++) {
      Cached reference = load(registry, stored.getReferenceIds(i), loaded);
      references.put(source.getReferences(i).getName(), reference.schema());
      total += reference.weight();
    }
    SchemaType type = SchemaType.valueOf(source.getType().name().replace("SCHEMA_TYPE_", ""));
    try {
      return new Cached(
          SchemaParser.parse(type, source.getText(), references),
          Math.min(total, SchemaLimits.TOTAL_BYTES_MAX));
    } catch (InvalidSchemaException e) {
      throw SchemaCandidate.invalid(String.valueOf(e.getMessage()));
    }
  }

  private synchronized @Nullable Cached cached(int id) {
    return cache.get(id);
  }

  private synchronized void add(int id, Cached parsed) {
    if (cache.putIfAbsent(id, parsed) == null) {
      weight += parsed.weight();
    }
    while (weight > WEIGHT_MAX) {
      weight -= cache.pollFirstEntry().getValue().weight();
    }
  }
}
