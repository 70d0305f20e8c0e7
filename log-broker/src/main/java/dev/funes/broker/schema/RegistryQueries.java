package dev.funes.broker.schema;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListEntry;
import dev.funes.proto.v1.CheckSchemaRequest;
import dev.funes.proto.v1.CheckSchemaResponse;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.DescribeSubjectRequest;
import dev.funes.proto.v1.DescribeSubjectResponse;
import dev.funes.proto.v1.GetCompatibilityRequest;
import dev.funes.proto.v1.GetCompatibilityResponse;
import dev.funes.proto.v1.GetRegistryModeRequest;
import dev.funes.proto.v1.GetRegistryModeResponse;
import dev.funes.proto.v1.GetSchemaRequest;
import dev.funes.proto.v1.GetSchemaResponse;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.ListSubjectsRequest;
import dev.funes.proto.v1.ListSubjectsResponse;
import dev.funes.proto.v1.LookUpSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaResponse;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.Subject;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;
import java.util.stream.Stream;

/** Serves the reads of one request. The methods throw {@link BrokerException}. */
record RegistryQueries(
    RegistrySnapshot registry, ParsedSchemas schemas, RegistryVisibility reader) {

  private static final int PAGE_MAX = 1_000;

  LookUpSchemaResponse lookUp(LookUpSchemaRequest request) {
    SubjectHistory subject = subject(request.getSubject());
    List<SubjectVersion> versions = subject.require(request.getIncludeDeleted());
    SchemaCandidate candidate = SchemaCandidate.of(request.getSchema(), registry, schemas);
    SubjectVersion version =
        new SchemaMatcher(candidate, registry, schemas)
            .lookUp(versions)
            .orElseThrow(() ->
                SubjectHistory.error(
                    ErrorCode.UNKNOWN_SCHEMA,
                    "schema",
                    "subject " + subject.name() + " does not have this schema"));
    return LookUpSchemaResponse.newBuilder()
        .setVersion(version)
        .setSchema(registry.guids().schema(version.getId()))
        .build();
  }

  CheckSchemaResponse check(CheckSchemaRequest request) {
    SubjectHistory subject = subject(request.getSubject());
    Compatibility mode = registry.compatibility(subject);
    SchemaCandidate candidate = SchemaCandidate.of(request.getSchema(), registry, schemas);
    var matcher = new SchemaMatcher(candidate, registry, schemas);
    var response = CheckSchemaResponse.newBuilder().setCompatibility(mode);
    if (request.hasVersion()) {
      SubjectVersion version = subject.require(request.getVersion(), false);
      if (matcher.registered(List.of(version)).isEmpty()) {
        candidate.requireNoDefect(subject, registry, schemas);
        response.addAllProblems(candidate.problems(version, mode, registry, schemas));
      }
    } else if (matcher.registered(subject.list(false)).isEmpty()) {
      response.addAllProblems(candidate.problemsAsNextVersion(subject, registry, schemas));
    }
    return response.build();
  }

  GetSchemaResponse schema(GetSchemaRequest request) {
    String guid = request.getGuid();
    int id =
        guid.isEmpty()
            ? request.getId()
            : registry.guids().ids(guid).stream()
                .filter(each -> reader.sees(registry, each))
                .findFirst()
                .orElse(0);
    if (!reader.sees(registry, id)) {
      throw SubjectHistory.error(
          ErrorCode.UNKNOWN_SCHEMA,
          "id",
          guid.isEmpty() ? "schema " + id + " does not exist" : "no schema has this GUID");
    }
    return GetSchemaResponse.newBuilder()
        .setSchema(schema(id, request.getSerialized()))
        .addAllVersions(
            registry.uses(id).stream().filter(use -> reader.sees(use.getSubject())).toList())
        .build();
  }

  GetSubjectVersionResponse version(GetSubjectVersionRequest request) {
    SubjectVersion version =
        subject(request.getSubject()).require(request.getVersion(), request.getIncludeDeleted());
    var response =
        GetSubjectVersionResponse.newBuilder()
            .setVersion(version)
            .setSchema(schema(version.getId(), request.getSerialized()));
    if (request.getIncludeSemantics()) {
      var semantics = new StoredSemantics(registry.catalog());
      response
          .setLegacySubject(semantics.isLegacySubject(version.getSubject()))
          .setLegacySchema(semantics.isLegacySchema(version.getId()));
    }
    for (int id : registry.referrers(version)) {
      if (registry.uses(id).stream()
          .anyMatch(use ->
              (request.getIncludeDeleted() || !use.getDeleted())
                  && reader.sees(use.getSubject()))) {
        response.addReferencedBy(id);
      }
    }
    return response.build();
  }

  ListSubjectsResponse list(ListSubjectsRequest request) {
    List<ListEntry<Subject>> found = entries(request).limit(PAGE_MAX + 1).toList();
    return ListSubjectsResponse.newBuilder()
        .setMore(found.size() > PAGE_MAX)
        .addAllSubjects(found.stream().limit(PAGE_MAX).map(ListEntry::describe).toList())
        .build();
  }

  Stream<ListEntry<Subject>> entries(ListSubjectsRequest request) {
    boolean includeDeleted = request.getIncludeDeleted();
    boolean seesAll = reader.authorizer().allowsAll(reader.context());
    return registry
        .subjects(request.getPrefix(), request.getAfter())
        .filter(
            subject -> subject.exists(includeDeleted) && (seesAll || reader.sees(subject.name())))
        .map(subject -> new ListEntry<>(subject.name(), () -> withLatest(subject, includeDeleted)));
  }

  private Subject withLatest(SubjectHistory subject, boolean includeDeleted) {
    List<SubjectVersion> versions = subject.list(includeDeleted);
    return summary(subject, versions).addVersions(versions.getLast()).build();
  }

  DescribeSubjectResponse describe(DescribeSubjectRequest request) {
    SubjectHistory subject = subject(request.getSubject());
    List<SubjectVersion> versions = subject.require(request.getIncludeDeleted());
    return DescribeSubjectResponse.newBuilder()
        .setSubject(summary(subject, versions).addAllVersions(versions))
        .build();
  }

  GetCompatibilityResponse compatibility(GetCompatibilityRequest request) {
    var response = GetCompatibilityResponse.newBuilder();
    if (request.getSubject().isEmpty()) {
      return response.setCompatibility(registry.defaultCompatibility()).build();
    }
    SubjectHistory subject = subject(request.getSubject());
    return response
        .setCompatibility(registry.compatibility(subject))
        .setInherited(subject.inheritsCompatibility())
        .build();
  }

  GetRegistryModeResponse mode(GetRegistryModeRequest request) {
    String name = request.getSubject();
    return GetRegistryModeResponse.newBuilder()
        .setMode(RegistrySettings.modeOf(name, registry))
        .setInherited(!name.isEmpty() && subject(name).inheritsMode())
        .build();
  }

  private Subject.Builder summary(SubjectHistory subject, List<SubjectVersion> versions) {
    return Subject.newBuilder()
        .setName(subject.name())
        .setVersionCount(versions.size())
        .setType(registry.stored(versions.getLast().getId()).getSchema().getType())
        .setCompatibility(registry.compatibility(subject))
        .addAllTopics(reader.topicsOf(subject.name()));
  }

  private Schema schema(int id, boolean serialized) {
    Schema schema = registry.guids().schema(id);
    return serialized
        ? schema.toBuilder().setText(schemas.get(registry, id).serialized()).build()
        : schema;
  }

  private SubjectHistory subject(String name) {
    return registry.subject(SubjectName.require(name));
  }
}
