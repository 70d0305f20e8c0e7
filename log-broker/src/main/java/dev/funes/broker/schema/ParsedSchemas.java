package dev.funes.broker.schema;

import dev.funes.collect.LruCache;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import dev.funes.schema.parser.SchemaParser;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Caches parsed schemas by id. Thread-safe. */
final class ParsedSchemas {

  /** Of schema text. A parsed schema takes several times as much heap. */
  private static final long WEIGHT_MAX = 8 << 20;

  private static final long OVERHEAD_WEIGHT = 1 << 10;

  /** The weight includes the references, because a parsed schema may contain copies of them. */
  private record Cached(Schema schema, long weight) {}

  /**
   * An import can give the id of a removed schema to another one.
   *
   * @param entryVersion of the schema's catalog entry
   * @param catalogVersion of a catalog that is known to have that entry
   */
  private record Entry(Cached parsed, long entryVersion, long catalogVersion) {}

  private final LruCache<Integer, Entry> cache =
      new LruCache<>(WEIGHT_MAX, entry -> entry.parsed().weight());

  /** Parses the schema of an existing id unless it is cached, so it may take long. */
  Schema get(RegistrySnapshot registry, int id) {
    return load(registry, id, new HashMap<>()).schema();
  }

  /** The schema of a version, for Protobuf with the message type of its unframed values. */
  Schema get(RegistrySnapshot registry, SubjectVersion version) {
    Schema schema = get(registry, version.getId());
    String message = version.getDefaultMessage();
    return message.isEmpty()
        ? schema
        : schema.message(List.of(schema.messageNames().indexOf(message)));
  }

  /** Parses a schema whose references have these ids. */
  Schema parse(RegistrySnapshot registry, StoredSchema stored) {
    return parse(registry, stored, new HashMap<>(), /* registered= */ false).schema();
  }

  /** The map keeps a reference that is reached twice from being parsed twice after an eviction. */
  private Cached load(RegistrySnapshot registry, int id, Map<Integer, Cached> loaded) {
    Cached found = loaded.containsKey(id) ? loaded.get(id) : cached(registry, id);
    if (found == null) {
      found =
          parse(
              registry,
              registry.stored(id).toBuilder().setSchema(registry.schema(id)).build(),
              loaded,
              /* registered= */ true);
      add(id, entry(registry, id, found));
    }
    loaded.put(id, found);
    return found;
  }

  private Cached parse(
      RegistrySnapshot registry,
      StoredSchema stored,
      Map<Integer, Cached> loaded,
      boolean registered) {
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
      Schema schema =
          registered
              ? SchemaParser.parseStored(type, source.getText(), references)
              : SchemaParser.parseWithDefects(type, source.getText(), references);
      long own = Math.min(SchemaParser.weight(schema), WEIGHT_MAX / 2);
      return new Cached(
          stored.getCountsMapEntries() ? schema.countingMapEntries() : schema,
          Math.max(own, Math.min(total, SchemaLimits.TOTAL_BYTES_MAX)));
    } catch (InvalidSchemaException e) {
      throw SchemaCandidate.invalid(String.valueOf(e.getMessage()));
    }
  }

  private synchronized @Nullable Cached cached(RegistrySnapshot registry, int id) {
    Entry found = cache.get(id);
    if (found == null) {
      return null;
    }
    if (found.catalogVersion() != registry.catalog().version()) {
      Entry current = entry(registry, id, found.parsed());
      if (current.entryVersion() != found.entryVersion()) {
        return null;
      }
      cache.put(id, current);
    }
    return found.parsed();
  }

  private static Entry entry(RegistrySnapshot registry, int id, Cached parsed) {
    return new Entry(
        parsed,
        registry.catalog().versionOf(RegistrySnapshot.key("id", id)),
        registry.catalog().version());
  }

  private synchronized void add(int id, Entry entry) {
    cache.put(id, entry);
  }
}
