package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListEntry;
import dev.funes.broker.SchemaApi;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.VisibleSubjects;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaResponse;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.Subject;
import dev.funes.proto.v1.SubjectVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The routes under {@code /subjects}. */
record SubjectRoutes(SchemaApi schemas) {
  private static final String SUBJECT = "/subjects/{subject}";
  private static final String VERSION = SUBJECT + "/versions/{version}";

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/subjects", json(this::list)),
        HttpRoute.post(SUBJECT, json(this::lookUp)),
        HttpRoute.delete(SUBJECT, json(this::deleteSubject)),
        HttpRoute.get(SUBJECT + "/metadata", json(this::latestWithMetadata)),
        HttpRoute.get(SUBJECT + "/versions", json(this::versions)),
        HttpRoute.post(SUBJECT + "/versions", json(this::register)),
        HttpRoute.get(VERSION, json(request -> SchemaJson.of(request, version(request)))),
        HttpRoute.delete(VERSION, json(this::deleteVersion)),
        HttpRoute.get(
            VERSION + "/schema", request -> SchemaJson.text(version(request).getSchema())),
        HttpRoute.get(
            VERSION + "/referencedby",
            json(request ->
                RegistryParameters.page(request, version(request).getReferencedByList()))));
  }

  private List<String> list(WebRequest request) {
    List<String> names = new ArrayList<>(names(request, RegistryParameters.deleted(request)));
    if (RegistryParameters.flag(request, "deletedOnly")) {
      Set<String> live = new HashSet<>(names(request, false));
      names.removeIf(live::contains);
    }
    return RegistryParameters.page(request, names);
  }

  private List<String> names(WebRequest request, boolean includeDeleted) {
    return new VisibleSubjects(schemas, request, includeDeleted)
        .list(RegistryParameters.subjectPrefix(request)).stream().map(ListEntry::name).toList();
  }

  private List<Integer> versions(WebRequest request) {
    boolean deletedOnly = RegistryParameters.flag(request, "deletedOnly");
    Subject subject =
        new VisibleSubjects(schemas, request, RegistryParameters.deleted(request))
            .describe(RegistryParameters.subject(request));
    return RegistryParameters.page(
        request,
        subject.getVersionsList().stream()
            .filter(each -> each.getDeleted() || !deletedOnly)
            .map(SubjectVersion::getVersion)
            .toList());
  }

  private Map<String, Object> register(WebRequest request) {
    SchemaBody body = request.json(SchemaBody.class);
    int id = SchemaBody.chosen(body.id());
    int version = SchemaBody.chosen(body.version());
    if (id > 0) {
      var imported =
          ImportSchemaRequest.newBuilder()
              .setSubject(RegistryParameters.subject(request))
              .setSchema(body.toSchema())
              .setId(id)
              .setVersion(version)
              .build();
      return identity(
          request,
          request.call(() -> schemas.importSchema(request.context(), imported)).getResult());
    }
    RegisterSchemaRequest register =
        RegisterSchemaRequest.newBuilder()
            .setShortenPrimitive(true)
            .setSubject(RegistryParameters.subject(request))
            .setSchema(body.toSchema())
            .setVersion(version)
            .build();
    RegisterSchemaResponse registered =
        request.call(() -> schemas.register(request.context(), register));
    return identity(request, registered);
  }

  private static Map<String, Object> identity(WebRequest request, RegisterSchemaResponse response) {
    int id = response.getVersion().getId();
    return SchemaJson.wantsGuid(request)
        ? Map.of("id", id, "guid", response.getSchema().getGuid())
        : Map.of("id", id);
  }

  private SchemaJson lookUp(WebRequest request) {
    LookUpSchemaRequest lookUp =
        LookUpSchemaRequest.newBuilder()
            .setSubject(RegistryParameters.subject(request))
            .setSchema(request.json(SchemaBody.class).toSchema())
            .setIncludeDeleted(RegistryParameters.deleted(request))
            .build();
    LookUpSchemaResponse found = request.call(() -> schemas.lookUp(request.context(), lookUp));
    return RegistryParameters.serialized(request)
        ? SchemaJson.of(request, version(request, found.getVersion().getVersion()))
        : SchemaJson.of(request, found.getVersion(), found.getSchema());
  }

  private SchemaJson latestWithMetadata(WebRequest request) {
    List<String> keys = request.queryAll("key");
    List<String> values = request.queryAll("value");
    if (keys.size() != values.size()) {
      throw HttpProblem.invalid("value", "each key needs one value");
    }
    Subject subject =
        new VisibleSubjects(schemas, request, RegistryParameters.deleted(request))
            .describe(RegistryParameters.subject(request));
    for (SubjectVersion each : subject.getVersionsList().reversed()) {
      GetSubjectVersionResponse found = version(request, each.getVersion());
      String metadata = found.getSchema().getMetadata();
      if (!metadata.isEmpty()) {
        JsonNode properties =
            ApiJson.read(metadata.getBytes(StandardCharsets.UTF_8), JsonNode.class)
                .path("properties");
        if (IntStream.range(0, keys.size())
            .allMatch(i -> values.get(i).equals(properties.path(keys.get(i)).asText(null)))) {
          return SchemaJson.of(request, found);
        }
      }
    }
    throw new HttpProblem(
        404,
        ErrorCode.UNKNOWN_SCHEMA.name(),
        "no version of subject " + subject.getName() + " has this metadata",
        "key",
        0);
  }

  private GetSubjectVersionResponse version(WebRequest request) {
    return version(request, RegistryParameters.version(request));
  }

  private GetSubjectVersionResponse version(WebRequest request, int number) {
    GetSubjectVersionRequest get =
        GetSubjectVersionRequest.newBuilder()
            .setSubject(RegistryParameters.subject(request))
            .setVersion(number)
            .setIncludeDeleted(RegistryParameters.deleted(request))
            .setIncludeSemantics(RegistryParameters.flag(request, "semantics"))
            .setSerialized(RegistryParameters.serialized(request))
            .build();
    return request.call(() -> schemas.version(request.context(), get));
  }

  private List<Integer> deleteSubject(WebRequest request) {
    return delete(request, DeleteSchemasRequest.newBuilder());
  }

  private Integer deleteVersion(WebRequest request) {
    return delete(
            request,
            DeleteSchemasRequest.newBuilder().setVersion(RegistryParameters.version(request)))
        .getFirst();
  }

  private List<Integer> delete(WebRequest request, DeleteSchemasRequest.Builder delete) {
    delete
        .setSubject(RegistryParameters.subject(request))
        .setPermanent(RegistryParameters.flag(request, "permanent"));
    return request.call(() -> schemas.delete(request.context(), delete.build())).getVersionsList();
  }
}
