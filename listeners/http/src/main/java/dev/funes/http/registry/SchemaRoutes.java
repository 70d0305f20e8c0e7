package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import dev.funes.broker.SchemaApi;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.VisibleSubjects;
import dev.funes.http.web.WebRequest;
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

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/schemas", json(this::list)),
        HttpRoute.get("/schemas/guids/{guid}", json(this::byGuid)),
        HttpRoute.get(ID, json(request -> SchemaJson.of(request, schema(request).getSchema()))),
        HttpRoute.get(ID + "/schema", request -> SchemaJson.text(schema(request).getSchema())),
        HttpRoute.get(ID + "/subjects", json(this::subjects)),
        HttpRoute.get(ID + "/versions", json(this::versions)));
  }

  private List<SchemaJson> list(WebRequest request) {
    List<SchemaJson> found = new ArrayList<>();
    long bytes = 0;
    for (SubjectVersion version : listedVersions(request)) {
      found.add(SchemaJson.of(request, version, schema(request, version.getId()).getSchema()));
      bytes += found.getLast().sizeBytes();
      if (bytes > LIST_BYTES_MAX) {
        String detail =
            "the schemas exceed %d bytes; use a limit below %d"
                .formatted(LIST_BYTES_MAX, found.size());
        throw new HttpProblem(422, "LIMIT_EXCEEDED", detail, "limit", LIST_BYTES_MAX);
      }
    }
    return found;
  }

  private List<SubjectVersion> listedVersions(WebRequest request) {
    boolean latestOnly = RegistryParameters.flag(request, "latestOnly");
    long skipped = RegistryParameters.offset(request);
    long limit = Math.min(LIST_MAX, RegistryParameters.limit(request));
    VisibleSubjects subjects =
        new VisibleSubjects(schemas, request, RegistryParameters.deleted(request));
    List<SubjectVersion> versions = new ArrayList<>();
    for (var entry : subjects.list(RegistryParameters.subjectPrefix(request))) {
      if (versions.size() >= limit) {
        break;
      }
      Subject subject = entry.describe();
      int count = latestOnly ? 1 : subject.getVersionCount();
      if (skipped < count) {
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

  private SchemaJson byGuid(WebRequest request) {
    var get =
        GetSchemaRequest.newBuilder()
            .setGuid(request.path("guid"))
            .setSerialized(RegistryParameters.serialized(request))
            .build();
    return SchemaJson.of(
        request, request.call(() -> schemas.schema(request.context(), get)).getSchema());
  }

  private List<String> subjects(WebRequest request) {
    return RegistryParameters.page(
        request, uses(request).map(SubjectVersion::getSubject).distinct().toList());
  }

  private List<Use> versions(WebRequest request) {
    return RegistryParameters.page(
        request, uses(request).map(each -> new Use(each.getSubject(), each.getVersion())).toList());
  }

  private Stream<SubjectVersion> uses(WebRequest request) {
    boolean deleted = RegistryParameters.deleted(request);
    return schema(request).getVersionsList().stream().filter(each -> deleted || !each.getDeleted());
  }

  private GetSchemaResponse schema(WebRequest request) {
    String id = request.path("id");
    return schema(request, (int) WebRequest.number("id", id, Integer.MIN_VALUE, Integer.MAX_VALUE));
  }

  private GetSchemaResponse schema(WebRequest request, int id) {
    GetSchemaRequest get =
        GetSchemaRequest.newBuilder()
            .setId(id)
            .setSerialized(RegistryParameters.serialized(request))
            .build();
    return request.call(() -> schemas.schema(request.context(), get));
  }
}
