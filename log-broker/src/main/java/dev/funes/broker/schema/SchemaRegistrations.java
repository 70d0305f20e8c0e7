package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKey;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetCompatibilityResponse;
import dev.funes.proto.v1.StoredRegistry;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.proto.v1.SubjectVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans new versions and compatibility modes. The methods throw {@link BrokerException}. */
final class SchemaRegistrations {

  static final int VERSIONS_MAX = 1_000;
  private static final int PROBLEMS_SHOWN_MAX = 5;

  /** A gRPC status carries the message twice, in trailers that clients limit to 8 KiB. */
  private static final int MESSAGE_LENGTH_MAX = 1_000;

  private static final byte[] EMPTY = {};

  private SchemaRegistrations() {}

  static RegistryPlan<RegisterSchemaResponse> register(
      RegisterSchemaRequest request, RegistrySnapshot registry, ParsedSchemas schemas) {
    SubjectHistory subject = registry.subject(SubjectName.require(request.getSubject()));
    SchemaCandidate candidate = SchemaCandidate.of(request.getSchema(), registry, schemas);
    int id = registry.idOf(candidate.fingerprint());
    StoredRegistry root = registry.root();
    var response =
        RegisterSchemaResponse.newBuilder()
            .setSchema(id == 0 ? candidate.stored().getSchema() : registry.schema(id));
    Optional<SubjectVersion> existing = subject.withId(id, false);
    if (existing.isPresent()) {
      return new RegistryPlan<>(
          CatalogChange.NONE, root, response.setVersion(existing.get()).build());
    }
    List<SubjectVersion> versions = new ArrayList<>(subject.list(true));
    if (versions.size() >= VERSIONS_MAX) {
      String message =
          "subject %s has reached the limit of %d versions; delete some permanently"
              .formatted(subject.name(), VERSIONS_MAX);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "subject", message, VERSIONS_MAX));
    }
    requireNone(candidate.problemsAsNextVersion(subject, registry, schemas), subject, registry);

    CatalogChange change = CatalogChange.NONE;
    if (id == 0) {
      id = Math.incrementExact(root.getLastId());
      root = root.toBuilder().setLastId(id).build();
      change = store(candidate, id);
    }
    versions.add(
        SubjectVersion.newBuilder()
            .setSubject(subject.name())
            .setId(id)
            .setVersion(versions.isEmpty() ? 1 : versions.getLast().getVersion() + 1)
            .build());
    change = putChild(change, id, RegistrySnapshot.key("use", id + "/" + subject.name()), EMPTY);
    return new RegistryPlan<>(
        subject.with(versions).storeAfter(change),
        root,
        response.setVersion(versions.getLast()).setCreated(true).build());
  }

  static RegistryPlan<SetCompatibilityResponse> setCompatibility(
      SetCompatibilityRequest request, RegistrySnapshot registry) {
    Compatibility mode = request.getCompatibility();
    if (mode == Compatibility.UNRECOGNIZED) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "compatibility", "unknown compatibility mode " + request.getCompatibilityValue()));
    }
    var response = SetCompatibilityResponse.newBuilder();
    if (request.getSubject().isEmpty()) {
      response
          .setPrevious(registry.defaultCompatibility())
          .setCompatibility(
              mode == Compatibility.COMPATIBILITY_UNSPECIFIED
                  ? Compatibility.COMPATIBILITY_BACKWARD
                  : mode);
      return new RegistryPlan<>(
          CatalogChange.NONE.require(RegistrySnapshot.ROOT, registry.version()),
          registry.root().toBuilder().setCompatibility(mode).build(),
          response.build());
    }
    SubjectHistory before = registry.subject(SubjectName.require(request.getSubject()));
    SubjectHistory after = before.with(mode);
    response
        .setPrevious(before.stored().getCompatibility())
        .setCompatibility(registry.compatibility(after));
    return new RegistryPlan<>(
        after.equals(before) ? CatalogChange.NONE : after.storeAfter(CatalogChange.NONE),
        registry.root(),
        response.build());
  }

  private static void requireNone(
      List<String> problems, SubjectHistory subject, RegistrySnapshot registry) {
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

  private static CatalogChange store(SchemaCandidate candidate, int id) {
    StoredSchema.Builder stored = candidate.stored().toBuilder();
    byte[] text = stored.getSchema().getTextBytes().toByteArray();
    stored.getSchemaBuilder().clearText();
    CatalogChange change =
        CatalogChange.NONE.put(
            RegistrySnapshot.key("id", id), CatalogChange.ANY, stored.build().toByteArray());
    change = putChild(change, id, RegistrySnapshot.key("text", id), text);
    change =
        putChild(
            change,
            id,
            RegistrySnapshot.key("hash", candidate.fingerprint()),
            Integer.toString(id).getBytes(StandardCharsets.UTF_8));
    for (int target : stored.getReferenceIdsList()) {
      change = putChild(change, id, RegistrySnapshot.key("ref", target + "/" + id), EMPTY);
    }
    return change;
  }

  private static CatalogChange putChild(
      CatalogChange change, int id, CatalogKey key, byte[] value) {
    return change.put(key, CatalogChange.ANY, value, 0, List.of(RegistrySnapshot.key("id", id)));
  }
}
