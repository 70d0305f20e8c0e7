package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import dev.funes.broker.SchemaApi;
import dev.funes.http.web.Request;
import dev.funes.http.web.Route;
import dev.funes.http.web.Subjects;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.LookUpSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaResponse;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.Subject;
import dev.funes.proto.v1.SubjectVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The routes under {@code /subjects}. */
record SubjectRoutes(SchemaApi schemas) {
  private static final String SUBJECT = "/subjects/{subject}";
  private static final String VERSION = SUBJECT + "/versions/{version}";

  List<Route> routes() {
    return List.of(
        Route.get("/subjects", json(this::list)),
        Route.post(SUBJECT, json(this::lookUp)),
        Route.delete(SUBJECT, json(this::deleteSubject)),
        Route.get(SUBJECT + "/versions", json(this::versions)),
        Route.post(SUBJECT + "/versions", json(this::register)),
        Route.get(VERSION, json(request -> schemaJson(version(request)))),
        Route.delete(VERSION, json(this::deleteVersion)),
        Route.get(VERSION + "/schema", request -> SchemaJson.text(version(request).getSchema())),
        Route.get(
            VERSION + "/referencedby",
            json(request -> Parameters.page(request, version(request).getReferencedByList()))));
  }

  private List<String> list(Request request) {
    List<String> names = new ArrayList<>(names(request, Parameters.deleted(request)));
    if (Parameters.flag(request, "deletedOnly")) {
      Set<String> live = new HashSet<>(names(request, false));
      names.removeIf(live::contains);
    }
    return Parameters.page(request, names);
  }

  private List<String> names(Request request, boolean includeDeleted) {
    return new Subjects(schemas, request, includeDeleted)
        .list(Parameters.subjectPrefix(request)).stream().map(Subject::getName).toList();
  }

  private List<Integer> versions(Request request) {
    boolean deletedOnly = Parameters.flag(request, "deletedOnly");
    Subject subject =
        new Subjects(schemas, request, Parameters.deleted(request))
            .describe(request.path("subject"));
    return Parameters.page(
        request,
        subject.getVersionsList().stream()
            .filter(each -> each.getDeleted() || !deletedOnly)
            .map(SubjectVersion::getVersion)
            .toList());
  }

  private Map<String, Integer> register(Request request) {
    RegisterSchemaRequest register =
        RegisterSchemaRequest.newBuilder()
            .setSubject(request.path("subject"))
            .setSchema(request.json(SchemaBody.class).toNewSchema())
            .build();
    RegisterSchemaResponse registered =
        request.call(() -> schemas.register(request.context(), register));
    return Map.of("id", registered.getVersion().getId());
  }

  private SchemaJson lookUp(Request request) {
    LookUpSchemaRequest lookUp =
        LookUpSchemaRequest.newBuilder()
            .setSubject(request.path("subject"))
            .setSchema(request.json(SchemaBody.class).toSchema())
            .setIncludeDeleted(Parameters.deleted(request))
            .build();
    LookUpSchemaResponse found = request.call(() -> schemas.lookUp(request.context(), lookUp));
    return Parameters.serialized(request)
        ? schemaJson(version(request, found.getVersion().getVersion()))
        : SchemaJson.of(found.getVersion(), found.getSchema());
  }

  private GetSubjectVersionResponse version(Request request) {
    return version(request, Parameters.version(request));
  }

  private GetSubjectVersionResponse version(Request request, int number) {
    GetSubjectVersionRequest get =
        GetSubjectVersionRequest.newBuilder()
            .setSubject(request.path("subject"))
            .setVersion(number)
            .setIncludeDeleted(Parameters.deleted(request))
            .setSerialized(Parameters.serialized(request))
            .build();
    return request.call(() -> schemas.version(request.context(), get));
  }

  private static SchemaJson schemaJson(GetSubjectVersionResponse found) {
    return SchemaJson.of(found.getVersion(), found.getSchema());
  }

  private List<Integer> deleteSubject(Request request) {
    return delete(request, DeleteSchemasRequest.newBuilder());
  }

  private Integer deleteVersion(Request request) {
    return delete(
            request, DeleteSchemasRequest.newBuilder().setVersion(Parameters.version(request)))
        .getFirst();
  }

  private List<Integer> delete(Request request, DeleteSchemasRequest.Builder delete) {
    delete.setSubject(request.path("subject")).setPermanent(Parameters.flag(request, "permanent"));
    return request.call(() -> schemas.delete(request.context(), delete.build())).getVersionsList();
  }
}
