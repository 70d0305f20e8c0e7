package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.SchemaReference;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.parser.SchemaParser;
import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The schema of a request, parsed and with its references resolved.
 *
 * @param stored with the text to store, and a version number in every reference
 * @param fingerprint of the type, the references and the outline; see {@link SchemaMatcher}
 * @param fromDescriptor the request had a Protobuf descriptor instead of source text
 */
record SchemaCandidate(
    StoredSchema stored, Schema parsed, String fingerprint, boolean fromDescriptor) {

  private static final int NAME_LENGTH_MAX = 1_000;
  private static final int OBJECT_BYTES_MAX = 32 << 10;
  private static final int PROBLEMS_MAX = 100;
  private static final int COMPARE_SECONDS_MAX = 20;

  /** Throws {@link BrokerException} if the schema is invalid. */
  static SchemaCandidate of(
      dev.funes.proto.v1.Schema given, RegistrySnapshot registry, ParsedSchemas schemas) {
    if (given.getType() == SchemaType.SCHEMA_TYPE_UNSPECIFIED
        || given.getType() == SchemaType.UNRECOGNIZED) {
      throw invalid("the schema type must be AVRO, PROTOBUF, JSON or XSD");
    }
    if (given.getReferencesCount() > SchemaLimits.REFERENCES_MAX) {
      throw invalid(
          "a schema must have at most %d references, has %d"
              .formatted(SchemaLimits.REFERENCES_MAX, given.getReferencesCount()));
    }
    StoredSchema.Builder stored = StoredSchema.newBuilder();
    String text = text(given);
    stored
        .getSchemaBuilder()
        .setType(given.getType())
        .setText(text)
        .setMetadata(object("metadata", given.getMetadata()))
        .setRuleSet(object("rule set", given.getRuleSet()));
    Map<String, Integer> ids = new TreeMap<>();
    Set<String> identities = new TreeSet<>();
    for (SchemaReference reference : given.getReferencesList()) {
      SubjectVersion target = resolve(reference, registry);
      Integer earlier = ids.put(reference.getName(), target.getId());
      if (earlier == null) {
        stored
            .addReferenceIds(target.getId())
            .getSchemaBuilder()
            .addReferencesBuilder()
            .setName(reference.getName())
            .setSubject(target.getSubject())
            .setVersion(target.getVersion());
        identities.add(
            "%s\t%s\t%d\t%d"
                .formatted(
                    reference.getName(), target.getSubject(), target.getVersion(), target.getId()));
      } else if (earlier != target.getId()) {
        throw invalid("two references have the name " + reference.getName());
      }
    }
    Schema parsed = schemas.parse(registry, stored.build());
    stored.getSchemaBuilder().setText(parsed.text());
    String identity =
        parsed.type() + "\n" + String.join("\n", identities) + "\n\n" + parsed.outline();
    stored.setDigest(sha256(parsed.canonical()));
    return new SchemaCandidate(
        stored.build(),
        parsed,
        sha256(identity),
        given.getType() == SchemaType.SCHEMA_TYPE_PROTOBUF
            && SchemaParser.isDescriptor(text.strip()));
  }

  /** Replaces the text of a primitive Avro schema with the name of its type. */
  SchemaCandidate shortened() {
    StoredSchema.Builder result = stored.toBuilder();
    if (stored.getSchema().getType() == SchemaType.SCHEMA_TYPE_AVRO
        && parsed.outline().startsWith("\"")) {
      result.getSchemaBuilder().setText(parsed.outline());
    }
    return new SchemaCandidate(result.build(), parsed, fingerprint, fromDescriptor);
  }

  /** Takes the metadata and the rule set that the request left out from another schema. */
  SchemaCandidate inheriting(StoredSchema other) {
    StoredSchema.Builder result = stored.toBuilder();
    if (stored.getSchema().getMetadata().isEmpty()) {
      result.getSchemaBuilder().setMetadata(other.getSchema().getMetadata());
    }
    if (stored.getSchema().getRuleSet().isEmpty()) {
      result.getSchemaBuilder().setRuleSet(other.getSchema().getRuleSet());
    }
    return new SchemaCandidate(result.build(), parsed, fingerprint, fromDescriptor);
  }

  /**
   * Only an import may bring a defect into a subject. A new version may keep an invalid name, which
   * it could not change compatibly.
   */
  void requireNoDefect(SubjectHistory subject, RegistrySnapshot registry, ParsedSchemas schemas) {
    String defect = parsed.defect();
    if (defect == null) {
      return;
    }
    List<SubjectVersion> versions = subject.list(false);
    if (!parsed.hasInvalidName()
        || versions.isEmpty()
        || !defect.equals(schemas.get(registry, versions.getLast().getId()).defect())) {
      throw invalid(defect);
    }
  }

  /** The breaking changes that the subject's mode forbids a new version to have. */
  List<String> problemsAsNextVersion(
      SubjectHistory subject, RegistrySnapshot registry, ParsedSchemas schemas) {
    return problemsAsNextVersion(subject, registry, schemas, System::nanoTime);
  }

  List<String> problemsAsNextVersion(
      SubjectHistory subject,
      RegistrySnapshot registry,
      ParsedSchemas schemas,
      LongSupplier nanoClock) {
    requireNoDefect(subject, registry, schemas);
    long deadlineNanos = nanoClock.getAsLong() + TimeUnit.SECONDS.toNanos(COMPARE_SECONDS_MAX);
    Compatibility mode = registry.compatibility(subject);
    return subject.list(false).reversed().stream()
        .limit(mode.name().endsWith("_TRANSITIVE") ? Long.MAX_VALUE : 1)
        .flatMap(version -> {
          if (nanoClock.getAsLong() - deadlineNanos > 0) {
            String message =
                "comparing the schema with every version of subject %s took more than %d s; delete old versions, or use a mode that is not transitive"
                    .formatted(subject.name(), COMPARE_SECONDS_MAX);
            throw new BrokerException(
                BrokerErrors.overLimit(
                    ErrorCode.LIMIT_EXCEEDED, "subject", message, COMPARE_SECONDS_MAX));
          }
          return problems(version, mode, registry, schemas).stream();
        })
        .limit(PROBLEMS_MAX)
        .toList();
  }

  /** The breaking changes in comparison with one version. */
  List<String> problems(
      SubjectVersion version,
      Compatibility mode,
      RegistrySnapshot registry,
      ParsedSchemas schemas) {
    if (mode == Compatibility.COMPATIBILITY_NONE) {
      return List.of();
    }
    Schema old = schemas.get(registry, version.getId());
    String name = "version " + version.getVersion();
    if (old.type() != parsed.type()) {
      return List.of(
          "%s has the type %s, and the new schema %s".formatted(name, old.type(), parsed.type()));
    }
    List<String> problems = new ArrayList<>();
    if (!mode.name().contains("FORWARD")) {
      parsed
          .problemsReading(old)
          .forEach(each ->
              problems.add("the new schema (reader) cannot read " + name + " (writer): " + each));
    }
    if (!mode.name().contains("BACKWARD")) {
      old.problemsReading(parsed)
          .forEach(each ->
              problems.add(name + " (reader) cannot read the new schema (writer): " + each));
    }
    return problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX));
  }

  static BrokerException invalid(String message) {
    return SubjectHistory.error(ErrorCode.INVALID_SCHEMA, "schema", message);
  }

  private static String text(dev.funes.proto.v1.Schema given) {
    if (given.getFile().isEmpty()) {
      return given.getText();
    }
    if (!given.getText().isEmpty()) {
      throw invalid("a schema must have either a text or a file, not both");
    }
    byte[] file = given.getFile().toByteArray();
    try {
      return given.getType() == SchemaType.SCHEMA_TYPE_XSD
          ? SchemaParser.textOfXml(file)
          : Utf8Text.decode(file);
    } catch (NotUtf8Exception e) {
      throw invalid("the schema " + e.getMessage());
    } catch (InvalidSchemaException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static String object(String what, String json) {
    if (json.getBytes(StandardCharsets.UTF_8).length > OBJECT_BYTES_MAX) {
      throw invalid("the %s must have at most %d bytes".formatted(what, OBJECT_BYTES_MAX));
    }
    try {
      return json.isEmpty() ? "" : SchemaParser.canonicalObject(json);
    } catch (InvalidValueException e) {
      throw invalid("the " + what + " is invalid: " + e.getMessage());
    }
  }

  private static SubjectVersion resolve(SchemaReference reference, RegistrySnapshot registry) {
    String name = reference.getName();
    if (name.isEmpty() || !name.equals(PrintableText.of(name, NAME_LENGTH_MAX))) {
      throw invalid(
          "the name of a reference must have 1 to " + NAME_LENGTH_MAX + " printable characters");
    }
    try {
      return registry
          .subject(SubjectName.require(reference.getSubject()))
          .require(reference.getVersion(), false);
    } catch (BrokerException e) {
      throw invalid("reference " + name + ": " + e.getMessage());
    }
  }

  private static String sha256(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
