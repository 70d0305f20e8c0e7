package dev.funes.broker.schema;

import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Finds the stored schemas that equal the one of a request. The index has only outlines, which are
 * the whole identity of an entry without a digest.
 */
record SchemaMatcher(SchemaCandidate candidate, RegistrySnapshot registry, ParsedSchemas schemas) {
  private static final int INLINED_VERSIONS_MAX = 20;

  /**
   * The ids of the equal schemas, sorted. Only an import or a legacy framing makes it more than
   * one.
   */
  List<Integer> ids() {
    return registry.idsOf(candidate.fingerprint()).stream()
        .filter(id -> hasContract(id, false) && hasText(id))
        .toList();
  }

  /** The one of these versions that a registration returns instead of adding another. */
  Optional<SubjectVersion> registered(List<SubjectVersion> versions) {
    List<SubjectVersion> similar = similar(versions);
    // Imported versions may differ only in layout.
    return newest(
            similar,
            id ->
                similar.size() > 1
                    && hasText(id)
                    && registry.schema(id).getText().equals(candidate.parsed().text()))
        .or(() -> newest(similar, this::hasText))
        .or(() -> newest(similar, this::lostItsOptions))
        .or(() -> inlined(versions));
  }

  /** A producer that only looks up its schema also gets a version without a digest. */
  Optional<SubjectVersion> lookUp(List<SubjectVersion> versions) {
    return registered(versions).or(() -> newest(similar(versions), this::lacksDigest));
  }

  private List<SubjectVersion> similar(List<SubjectVersion> versions) {
    Set<Integer> ids = Set.copyOf(registry.idsOf(candidate.fingerprint()));
    return versions.stream()
        .filter(each -> ids.contains(each.getId()) && hasContract(each.getId(), true))
        .toList();
  }

  private boolean hasText(int id) {
    return lacksDigest(id)
        ? schemas.get(registry, id).canonical().equals(candidate.parsed().canonical())
        : registry.stored(id).getDigest().equals(candidate.stored().getDigest());
  }

  /** Compares the metadata and the rule set. A serializer knows neither, and leaves them out. */
  private boolean hasContract(int id, boolean optional) {
    StoredSchema other = registry.stored(id);
    var given = (optional ? candidate.inheriting(other) : candidate).stored().getSchema();
    return given.getMetadata().equals(other.getSchema().getMetadata())
        && given.getRuleSet().equals(other.getSchema().getRuleSet());
  }

  /** An entry without a digest has only the outline of a descriptor. */
  private boolean lostItsOptions(int id) {
    return candidate.fromDescriptor()
        && lacksDigest(id)
        && registry.schema(id).getText().equals(candidate.parsed().outline());
  }

  private boolean lacksDigest(int id) {
    return registry.stored(id).getDigest().isEmpty();
  }

  /** A generated Avro class has its schema with all references written out. */
  private Optional<SubjectVersion> inlined(List<SubjectVersion> versions) {
    var given = candidate.stored().getSchema();
    if (given.getType() != SchemaType.SCHEMA_TYPE_AVRO || given.getReferencesCount() > 0) {
      return Optional.empty();
    }
    return newest(
        versions.subList(Math.max(0, versions.size() - INLINED_VERSIONS_MAX), versions.size()),
        id ->
            registry.stored(id).getReferenceIdsCount() > 0
                && hasContract(id, true)
                && candidate.parsed().inlines(schemas.get(registry, id)));
  }

  private static Optional<SubjectVersion> newest(List<SubjectVersion> versions, IntPredicate ids) {
    return versions.reversed().stream().filter(each -> ids.test(each.getId())).findFirst();
  }
}
