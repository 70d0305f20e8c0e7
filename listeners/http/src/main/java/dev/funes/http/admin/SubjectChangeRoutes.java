package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.CheckSchemaRequest;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SetCompatibilityRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that check, register and soft-delete schemas, and set their compatibility. */
record SubjectChangeRoutes(Broker broker) {
  private static final String SUBJECT = "/api/v1/subjects/{subject}";

  record NewSchema(
      @Nullable String type,
      @Nullable String schema,
      @Nullable List<@Nullable Reference> references) {}

  record Reference(@Nullable String name, @Nullable String subject, int version) {}

  record Registered(int version, int id, boolean created) {}

  record Checked(String compatibility, List<String> problems) {}

  record Mode(@Nullable String compatibility) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.post(SUBJECT + "/versions", this::register),
        HttpRoute.post(SUBJECT + "/check", this::check),
        HttpRoute.put(SUBJECT + "/compatibility", this::setCompatibility),
        HttpRoute.delete(SUBJECT + "/compatibility", this::resetCompatibility),
        HttpRoute.delete(SUBJECT, request -> delete(request, DeleteSchemasRequest.newBuilder())),
        HttpRoute.delete(SUBJECT + "/versions/{version}", this::deleteVersion));
  }

  private WebResponse register(WebRequest request) {
    var register =
        RegisterSchemaRequest.newBuilder()
            .setSubject(request.path("subject"))
            .setSchema(schema(request))
            .build();
    var result = request.call(() -> broker.schemas().register(request.context(), register));
    return WebResponse.json(
        new Registered(
            result.getVersion().getVersion(), result.getVersion().getId(), result.getCreated()));
  }

  private WebResponse check(WebRequest request) {
    var check =
        CheckSchemaRequest.newBuilder()
            .setSubject(request.path("subject"))
            .setSchema(schema(request))
            .build();
    var result = request.call(() -> broker.schemas().check(request.context(), check));
    return WebResponse.json(
        new Checked(EnumWords.word(result.getCompatibility()), result.getProblemsList()));
  }

  private WebResponse setCompatibility(WebRequest request) {
    String word = request.json(Mode.class).compatibility();
    return changeCompatibility(
        request, EnumWords.parse("compatibility", word, Compatibility.class));
  }

  private WebResponse resetCompatibility(WebRequest request) {
    InputChecks.requireNoBody(request);
    return changeCompatibility(request, Compatibility.COMPATIBILITY_UNSPECIFIED);
  }

  private WebResponse changeCompatibility(WebRequest request, Compatibility mode) {
    request.allowQuery();
    var set =
        SetCompatibilityRequest.newBuilder()
            .setSubject(request.path("subject"))
            .setCompatibility(mode)
            .build();
    var result = request.call(() -> broker.schemas().setCompatibility(request.context(), set));
    return WebResponse.json(new Mode(EnumWords.word(result.getCompatibility())));
  }

  /** Does not accept "latest", with which a repeated request would delete a second version. */
  private WebResponse deleteVersion(WebRequest request) {
    int version = (int) WebRequest.number("version", request.path("version"), 1, Integer.MAX_VALUE);
    return delete(request, DeleteSchemasRequest.newBuilder().setVersion(version));
  }

  private WebResponse delete(WebRequest request, DeleteSchemasRequest.Builder versions) {
    request.allowQuery();
    InputChecks.requireNoBody(request);
    DeleteSchemasRequest delete = versions.setSubject(request.path("subject")).build();
    var _ = request.call(() -> broker.schemas().delete(request.context(), delete));
    return WebResponse.noContent();
  }

  private static Schema schema(WebRequest request) {
    request.allowQuery();
    NewSchema body = request.json(NewSchema.class);
    Schema.Builder schema =
        Schema.newBuilder()
            .setType(EnumWords.parse("type", body.type(), SchemaType.class))
            .setText(InputChecks.required("schema", body.schema()));
    if (body.references() != null) {
      for (Reference each : body.references()) {
        String field = "references[" + schema.getReferencesCount() + "]";
        Reference reference = InputChecks.required(field, each);
        schema
            .addReferencesBuilder()
            .setName(InputChecks.required(field + ".name", reference.name()))
            .setSubject(InputChecks.required(field + ".subject", reference.subject()))
            .setVersion(reference.version());
      }
    }
    return schema.build();
  }
}
