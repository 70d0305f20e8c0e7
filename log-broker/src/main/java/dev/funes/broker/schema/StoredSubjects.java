package dev.funes.broker.schema;

import dev.funes.cluster.Catalog;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SubjectVersion;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads subjects from a catalog that no node serves, such as that of a backup. Immutable. */
public final class StoredSubjects {
  private final RegistrySnapshot registry;
  private final StoredSemantics semantics;

  /**
   * A version with everything that an import needs.
   *
   * @param compatibility the subject's own mode, or unspecified
   */
  public record Version(
      SubjectVersion version,
      Schema schema,
      Compatibility compatibility,
      boolean isLegacySubject,
      boolean isLegacySchema) {}

  public StoredSubjects(Catalog catalog) {
    this.registry = new RegistrySnapshot(catalog);
    this.semantics = new StoredSemantics(catalog);
  }

  /** Returns all versions of some subjects, each after the versions that it refers to. */
  public List<Version> withReferences(Collection<String> subjects) {
    Map<SubjectVersion, Version> found = new LinkedHashMap<>();
    subjects.forEach(name -> registry.subject(name).list(true).forEach(each -> add(each, found)));
    return List.copyOf(found.values());
  }

  private void add(SubjectVersion version, Map<SubjectVersion, Version> found) {
    if (found.containsKey(version)) {
      return;
    }
    int id = version.getId();
    Schema schema = registry.schema(id).toBuilder().setGuid(registry.guids().imported(id)).build();
    for (var reference : schema.getReferencesList()) {
      registry.subject(reference.getSubject()).list(true).stream()
          .filter(each -> each.getVersion() == reference.getVersion())
          .forEach(each -> add(each, found));
    }
    found.put(
        version,
        new Version(
            version,
            schema,
            registry.subject(version.getSubject()).stored().getCompatibility(),
            semantics.isLegacySubject(version.getSubject()),
            semantics.isLegacySchema(id)));
  }
}
