package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import dev.funes.broker.SchemaApi;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Request;
import dev.funes.http.web.Route;
import dev.funes.http.web.Subjects;
import dev.funes.proto.v1.GetSchemaRequest;
import dev.funes.proto.v1.GetSchemaResponse;
import dev.funes.proto.v1.Subject;
import dev.funes.proto.v1.SubjectVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The routes under {@code /schemas}. */
record SchemaRoutes(SchemaApi schemas) {
  private static final String ID = "/schemas/ids/{id}";

  /** As in Confluent's registry, a longer list ends here without an error. */
  private static final int LIST_MAX = 1_000;

  private static final int LIST_BYTES_MAX = 8 << 20;

  private record Use(String subject, int version) {}

  List<Route> routes() {
    return List.of(
        Route.get("/schemas", json(this::list)),
        Route.get(ID, json(request -> SchemaJson.of(schema(request).getSchema()))),
        Route.get(ID + "/schema", request -> SchemaJson.text(schema(request).getSchema())),
        Route.get(ID + "/subjects", json(this::subjects)),
        Route.get(ID + "/versions", json(this::versions)));
  }

  private List<SchemaJson> list(Request request) {
    List<SchemaJson> found = new ArrayList<>();
    long bytes = 0;
    for (SubjectVersion version : listedVersions(request)) {
      found.add(SchemaJson.of(version, schema(request, version.getId()).getSchema()));
      bytes += found.getLast().sizeBytes();
      if (bytes > LIST_BYTES_MAX) {
        String detail =
            "the schemas exceed %d bytes; use a limit below %d"
                .formatted(LIST_BYTES_MAX, found.size());
        throw new Problem(422, "LIMIT_EXCEEDED", detail, "limit", LIST_BYTES_MAX);
      }
    }
    return found;
  }

  private List<SubjectVersion> listedVersions(Request request) {
    boolean latestOnly = Parameters.flag(request, "latestOnly");
    long skipped = Parameters.offset(request);
    long limit = Math.min(LIST_MAX, Parameters.limit(request));
    Subjects subjects = new Subjects(schemas, request, Parameters.deleted(request));
    List<SubjectVersion> versions = new ArrayList<>();
    for (Subject subject : subjects.list(Parameters.subjectPrefix(request))) {
      int count = latestOnly ? 1 : subject.getVersionCount();
      if (skipped < count && versions.size() < limit) {
        Subject whole = count == 1 ? subject : subjects.describe(subject.getName());
        whole.getVersionsList().stream()
            .skip(skipped)
            .limit(limit - versions.size())
            .forEach(versions::add);
      }
      skipped = Math.max(0, skipped - count);
    }
    return versions;
  }

  private List<String> subjects(Request request) {
    return Parameters.page(
        request, uses(request).map(SubjectVersion::getSubject).distinct().toList());
  }

  private List<Use> versions(Request request) {
    return Parameters.page(
        request, uses(request).map(each -> new Use(each.getSubject(), each.getVersion())).toList());
  }

  private Stream<SubjectVersion> uses(Request request) {
    boolean deleted = Parameters.deleted(request);
    return schema(request).getVersionsList().stream().filter(each -> deleted || !each.getDeleted());
  }

  private GetSchemaResponse schema(Request request) {
    String id = request.path("id");
    return schema(request, (int) Request.number("id", id, Integer.MIN_VALUE, Integer.MAX_VALUE));
  }

  private GetSchemaResponse schema(Request request, int id) {
    GetSchemaRequest get =
        GetSchemaRequest.newBuilder()
            .setId(id)
            .setSerialized(Parameters.serialized(request))
            .build();
    return request.call(() -> schemas.schema(request.context(), get));
  }
}
