package dev.funes.server.definitions;

import dev.funes.broker.schema.RegistryDraft;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.Semantics;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.server.config.ConfigSection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A subject of the schema registry in a file. Its modes are unspecified if it inherits them. */
record SubjectDefinition(
    int line,
    String name,
    Compatibility compatibility,
    RegistryMode mode,
    Semantics semantics,
    List<Version> versions) {
  /** The number and the id are 0 if the file leaves them to the registry. */
  record Version(int line, int number, int id, Semantics semantics, Schema schema) {}

  static SubjectDefinition parse(ConfigSection entry) {
    var subject =
        new SubjectDefinition(
            entry.mapping().line(),
            entry.text("subject"),
            FileValues.choice(entry, "compatibility", Compatibility.COMPATIBILITY_UNSPECIFIED),
            FileValues.choice(entry, "mode", RegistryMode.REGISTRY_MODE_UNSPECIFIED),
            FileValues.choice(entry, "semantics", Semantics.SEMANTICS_UNSPECIFIED),
            FileValues.entries(entry, "versions").stream()
                .map(SubjectDefinition::version)
                .toList());
    entry.rejectUnknownKeys();
    return subject;
  }

  static Map<String, Object> written(RegistryDraft registry, String name) {
    return new Fields()
        .put("subject", name)
        .put("compatibility", FileValues.word(registry.compatibility(name)), "unspecified")
        .put("mode", FileValues.word(registry.mode(name)), "unspecified")
        .put(
            "semantics",
            legacyIf(
                !registry.versions(name).isEmpty() && registry.semantics().isLegacySubject(name)))
        .label(
            "versions",
            registry.versions(name).stream().map(each -> written(registry, each)).toList())
        .written();
  }

  private static Map<String, Object> written(RegistryDraft registry, SubjectVersion version) {
    Schema schema = registry.schema(version.getId());
    var references =
        schema.getReferencesList().stream()
            .map(each ->
                new Fields()
                    .put("name", each.getName())
                    .put("subject", each.getSubject())
                    .put("version", each.getVersion())
                    .written())
            .toList();
    return new Fields()
        .put("version", version.getVersion())
        .put("id", version.getId())
        .put("guid", schema.getGuid(), "")
        .put("type", FileValues.word(schema.getType()))
        .put("semantics", legacyIf(registry.semantics().isLegacySchema(version.getId())))
        .put("references", references, List.of())
        .put("metadata", schema.getMetadata(), "")
        .put("rule-set", schema.getRuleSet(), "")
        .put("schema", schema.getText())
        .written();
  }

  private static @Nullable String legacyIf(boolean isLegacy) {
    return isLegacy ? FileValues.word(Semantics.SEMANTICS_LEGACY) : null;
  }

  private static Version version(ConfigSection entry) {
    Schema.Builder schema =
        Schema.newBuilder()
            .setType(FileValues.constant(entry, "type", entry.text("type"), SchemaType.class))
            .setText(entry.text("schema"))
            .setGuid(FileValues.text(entry, "guid").orElse(""))
            .setMetadata(FileValues.text(entry, "metadata").orElse(""))
            .setRuleSet(FileValues.text(entry, "rule-set").orElse(""));
    for (ConfigSection reference : FileValues.entries(entry, "references")) {
      schema
          .addReferencesBuilder()
          .setName(reference.text("name"))
          .setSubject(reference.text("subject"))
          .setVersion(reference.integer("version", 1, Integer.MAX_VALUE));
      reference.rejectUnknownKeys();
    }
    var version =
        new Version(
            entry.mapping().line(),
            entry.integer("version", 1, Integer.MAX_VALUE, 0),
            entry.integer("id", 1, Integer.MAX_VALUE, 0),
            FileValues.choice(entry, "semantics", Semantics.SEMANTICS_UNSPECIFIED),
            schema.build());
    entry.rejectUnknownKeys();
    return version;
  }
}
