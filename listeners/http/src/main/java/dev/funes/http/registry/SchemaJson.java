package dev.funes.http.registry;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.funes.http.web.ApiJson;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SubjectVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A schema in a response. Older clients reject fields that they do not know, so the type Avro and
 * an empty list of references are left out, as Confluent's registry does.
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
record SchemaJson(
    @Nullable String subject,
    @Nullable Integer version,
    @Nullable Integer id,
    @Nullable String guid,
    @Nullable String schemaType,
    List<Reference> references,
    @JsonRawValue @Nullable String metadata,
    @JsonRawValue @Nullable String ruleSet,
    String schema,
    List<String> legacySemantics) {

  record Reference(String name, String subject, int version) {}

  /** Current clients announce that they accept further fields. */
  static boolean wantsGuid(WebRequest request) {
    return request
            .header("Confluent-Accept-Unknown-Properties")
            .filter(Boolean::parseBoolean)
            .isPresent()
        || request.header("Confluent-Client-Version").isPresent();
  }

  static SchemaJson of(WebRequest request, Schema schema) {
    return new SchemaJson(
        null,
        null,
        null,
        wantsGuid(request) ? schema.getGuid() : null,
        type(schema),
        references(schema),
        orNull(schema.getMetadata()),
        orNull(schema.getRuleSet()),
        schema.getText(),
        List.of());
  }

  static SchemaJson of(WebRequest request, SubjectVersion version, Schema schema) {
    return of(request, version, schema, List.of());
  }

  static SchemaJson of(WebRequest request, GetSubjectVersionResponse found) {
    List<String> legacy = new ArrayList<>();
    if (found.getLegacySubject()) {
      legacy.add("subject");
    }
    if (found.getLegacySchema()) {
      legacy.add("schema");
    }
    return of(request, found.getVersion(), found.getSchema(), legacy);
  }

  private static SchemaJson of(
      WebRequest request, SubjectVersion version, Schema schema, List<String> legacy) {
    return new SchemaJson(
        version.getSubject(),
        version.getVersion(),
        version.getId(),
        wantsGuid(request) ? schema.getGuid() : null,
        type(schema),
        references(schema),
        orNull(schema.getMetadata()),
        orNull(schema.getRuleSet()),
        schema.getText(),
        legacy);
  }

  /** The schema itself, which is JSON only for Avro and JSON Schema. */
  static WebResponse text(Schema schema) {
    boolean isJson =
        schema.getType() == SchemaType.SCHEMA_TYPE_AVRO
            || schema.getType() == SchemaType.SCHEMA_TYPE_JSON;
    return WebResponse.of(
        200,
        isJson ? RegistryRoutes.MEDIA_TYPE : "text/plain; charset=utf-8",
        schema.getText().getBytes(StandardCharsets.UTF_8));
  }

  int sizeBytes() {
    return ApiJson.write(this).length;
  }

  private static @Nullable String type(Schema schema) {
    return schema.getType() == SchemaType.SCHEMA_TYPE_AVRO
        ? null
        : schema.getType().name().replace("SCHEMA_TYPE_", "");
  }

  private static List<Reference> references(Schema schema) {
    return schema.getReferencesList().stream()
        .map(each -> new Reference(each.getName(), each.getSubject(), each.getVersion()))
        .toList();
  }

  private static @Nullable String orNull(String json) {
    return json.isEmpty() ? null : json;
  }
}
