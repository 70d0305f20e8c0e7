package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.cluster.CatalogChange;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.StoredRegistry;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.schema.BytesFraming;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Plans new versions. The methods throw {@link BrokerException}. */
record SchemaRegistrations(RegistrySnapshot registry, ParsedSchemas schemas) {

  static final int VERSIONS_MAX = 1_000;
  private static final int PROBLEMS_SHOWN_MAX = 5;

  /** A gRPC status carries the message twice, in trailers that clients limit to 8 KiB. */
  private static final int MESSAGE_LENGTH_MAX = 1_000;

  /** Leaves ids and version numbers for the registry to assign after an import. */
  private static final int IMPORTED_NUMBER_MAX = 2_000_000_000;

  RegistryPlan<RegisterSchemaResponse> register(RegisterSchemaRequest request) {
    SubjectHistory subject = registry.subject(SubjectName.require(request.getSubject()));
    SchemaCandidate candidate = SchemaCandidate.of(request.getSchema(), registry, schemas);
    int number = request.getVersion();
    Optional<SubjectVersion> existing = matcher(candidate).registered(live(subject, number));
    if (existing.isPresent()) {
      return unchanged(existing.get());
    }
    RegistrySettings.requireMode(
        RegistryMode.REGISTRY_MODE_READWRITE, "a schema without an id", subject.name(), registry);
    if (number != 0 && number != nextNumber(subject)) {
      throw SchemaCandidate.invalid(
          "the next version of subject %s is %d, not %d"
              .formatted(subject.name(), nextNumber(subject), number));
    }
    requireNone(candidate.problemsAsNextVersion(subject, registry, schemas), subject);
    List<SubjectVersion> earlier = subject.list(false);
    if (!earlier.isEmpty()) {
      candidate = candidate.inheriting(registry.stored(earlier.getLast().getId()));
    }
    List<Integer> ids = reusableIds(subject, candidate);
    int id = ids.isEmpty() ? SchemaIds.next(registry.root()) : ids.getFirst();
    return add(
        subject,
        request.getShortenPrimitive() ? candidate.shortened() : candidate,
        id,
        nextNumber(subject));
  }

  RegistryPlan<RegisterSchemaResponse> importSchema(ImportSchemaRequest request) {
    SubjectHistory subject = registry.subject(SubjectName.require(request.getSubject()));
    int id = request.getId();
    requireImportable("id", id);
    int number = request.getVersion() == 0 ? nextNumber(subject) : request.getVersion();
    requireImportable("version", number);
    SchemaCandidate candidate = SchemaCandidate.of(request.getSchema(), registry, schemas);
    List<Integer> equalIds = matcher(candidate).ids();
    boolean stored = equalIds.contains(id);
    String guid = request.getSchema().getGuid();
    for (SubjectVersion version : live(subject, request.getVersion()).reversed()) {
      if (stored && version.getId() == id) {
        return registry.guids().assign(guid, equalIds, unchanged(version));
      }
    }
    RegistrySettings.requireMode(
        RegistryMode.REGISTRY_MODE_IMPORT, "a schema with an id", subject.name(), registry);
    if (!stored && registry.has(id)) {
      throw new BrokerException(BrokerErrors.invalid("id", "another schema has the id " + id));
    }
    for (SubjectVersion version : subject.list(true)) {
      if (version.getVersion() == number && version.getId() != id) {
        throw new BrokerException(
            BrokerErrors.invalid(
                "id",
                "version %d of subject %s already has the id %d"
                    .formatted(number, subject.name(), version.getId())));
      }
    }
    return registry.guids().assign(guid, equalIds, add(subject, candidate, id, number));
  }

  /** A subject with the current semantics does not take over the framing of a legacy schema. */
  private List<Integer> reusableIds(SubjectHistory subject, SchemaCandidate candidate) {
    var semantics = new StoredSemantics(registry.catalog());
    return matcher(candidate).ids().stream()
        .filter(id ->
            semantics.framing(id, candidate.parsed()) == BytesFraming.WITHOUT_LENGTH
                || semantics.isLegacySubject(subject.name()))
        .toList();
  }

  private SchemaMatcher matcher(SchemaCandidate candidate) {
    return new SchemaMatcher(candidate, registry, schemas);
  }

  private RegistryPlan<RegisterSchemaResponse> unchanged(SubjectVersion version) {
    return new RegistryPlan<>(
        CatalogChange.NONE,
        registry.root(),
        RegisterSchemaResponse.newBuilder()
            .setVersion(version)
            .setSchema(registry.guids().schema(version.getId()))
            .build());
  }

  /** Replaces a soft-deleted version that has the number. */
  private RegistryPlan<RegisterSchemaResponse> add(
      SubjectHistory subject, SchemaCandidate candidate, int id, int number) {
    List<SubjectVersion> versions = new ArrayList<>(subject.list(true));
    versions.removeIf(each -> each.getVersion() == number);
    if (versions.size() >= VERSIONS_MAX) {
      String message =
          "subject %s has reached the limit of %d versions; delete some permanently"
              .formatted(subject.name(), VERSIONS_MAX);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "subject", message, VERSIONS_MAX));
    }

    SubjectVersion version =
        SubjectVersion.newBuilder()
            .setSubject(subject.name())
            .setId(id)
            .setVersion(number)
            .setDefaultMessage(defaultMessage(subject, candidate, number))
            .build();
    versions.add(version);
    versions.sort(Comparator.comparingInt(SubjectVersion::getVersion));
    boolean stored = registry.has(id);
    CatalogChange change =
        stored ? CatalogChange.NONE : SchemaEntries.store(candidate, id, registry);
    StoredRegistry root = registry.root();
    return new RegistryPlan<>(
        subject.with(versions).storeAfter(SchemaEntries.use(change, id, subject.name())),
        root.toBuilder().setLastId(Math.max(id, root.getLastId())).build(),
        RegisterSchemaResponse.newBuilder()
            .setVersion(version)
            .setCreated(true)
            .setSchema(
                stored
                    ? registry.guids().schema(id)
                    : candidate.stored().getSchema().toBuilder()
                        .setGuid(registry.guids().derived(id, candidate.stored()))
                        .build())
            .build());
  }

  /** Unframed values do not name their Protobuf type, so it stays when another one comes first. */
  private String defaultMessage(SubjectHistory subject, SchemaCandidate candidate, int number) {
    List<String> names = candidate.parsed().messageNames();
    List<SubjectVersion> earlier =
        subject.list(false).stream().filter(each -> each.getVersion() < number).toList();
    if (names.size() < 2 || earlier.isEmpty()) {
      return "";
    }
    String name = earlier.getLast().getDefaultMessage();
    if (name.isEmpty()) {
      name =
          schemas.get(registry, earlier.getLast().getId()).messageNames().stream()
              .findFirst()
              .orElse("");
    }
    return names.indexOf(name) > 0 ? name : "";
  }

  /** The versions that are not deleted and have the number, or all of them for 0. */
  static List<SubjectVersion> live(SubjectHistory subject, int number) {
    return subject.list(false).stream()
        .filter(each -> number == 0 || each.getVersion() == number)
        .toList();
  }

  private static int nextNumber(SubjectHistory subject) {
    List<SubjectVersion> versions = subject.list(true);
    return versions.isEmpty() ? 1 : versions.getLast().getVersion() + 1;
  }

  private static void requireImportable(String field, int number) {
    if (number < 1 || number > IMPORTED_NUMBER_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              "%s must be from 1 to %d, was %d".formatted(field, IMPORTED_NUMBER_MAX, number)));
    }
  }

  private void requireNone(List<String> problems, SubjectHistory subject) {
    if (problems.isEmpty()) {
      return;
    }
    int shown = Math.min(problems.size(), PROBLEMS_SHOWN_MAX);
    throw SubjectHistory.error(
        ErrorCode.INCOMPATIBLE_SCHEMA,
        "schema",
        "the schema is incompatible with subject %s, whose mode is %s: %s%s"
            .formatted(
                subject.name(),
                registry.compatibility(subject).name().replace("COMPATIBILITY_", ""),
                PrintableText.of(String.join("; ", problems.subList(0, shown)), MESSAGE_LENGTH_MAX),
                shown < problems.size() ? "; and more" : ""));
  }
}
