package dev.funes.http.registry;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.InputChecks;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaReference;
import dev.funes.proto.v1.SchemaType;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A schema in a request. The methods throw {@link HttpProblem}. */
@JsonIgnoreProperties(ignoreUnknown = true)
record SchemaBody(
    @Nullable String schema,
    @Nullable String schemaType,
    @Nullable List<@Nullable Reference> references,
    @Nullable Integer id,
    @Nullable String guid,
    @Nullable Integer version,
    @Nullable JsonNode metadata,
    @Nullable JsonNode ruleSet) {

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Reference(@Nullable String name, @Nullable String subject, @Nullable Integer version) {}

  /** Rejects a feature that would otherwise be dropped silently. Clients send empty ones. */
  static void requireEmpty(String field, @Nullable JsonNode value) {
    if (value != null && hasContent(value)) {
      throw RegistryErrors.notSupported(field, field + " is not supported");
    }
  }

  /** Some clients send 0 or -1 for an id or a version that they leave to the registry. */
  static int chosen(@Nullable Integer number) {
    return number == null ? 0 : Math.max(0, number);
  }

  Schema toSchema() {
    // These properties would have to be stored encrypted.
    requireEmpty("metadata.sensitive", metadata == null ? null : metadata.get("sensitive"));
    Schema.Builder result =
        Schema.newBuilder().setType(type()).setText(InputChecks.required("schema", schema));
    result.setGuid(Objects.requireNonNullElse(guid, ""));
    result.setMetadata(object(metadata)).setRuleSet(object(ruleSet));
    if (references != null) {
      for (Reference each : references) {
        if (each == null || each.name() == null || each.subject() == null) {
          throw HttpProblem.invalid("references", "each of references needs a name and a subject");
        }
        int number = Objects.requireNonNullElse(each.version(), -1);
        result.addReferences(
            SchemaReference.newBuilder()
                .setName(each.name())
                .setSubject(each.subject())
                .setVersion(number == -1 ? RegistryParameters.LATEST : number));
      }
    }
    return result.build();
  }

  private SchemaType type() {
    return switch (Objects.requireNonNullElse(schemaType, "").toUpperCase(Locale.ROOT)) {
      case "", "AVRO" -> SchemaType.SCHEMA_TYPE_AVRO;
      case "PROTOBUF" -> SchemaType.SCHEMA_TYPE_PROTOBUF;
      case "JSON" -> SchemaType.SCHEMA_TYPE_JSON;
      case "XSD" -> SchemaType.SCHEMA_TYPE_XSD;
      default ->
          throw HttpProblem.invalid(
              "schemaType",
              "schemaType must be AVRO, JSON, PROTOBUF or XSD, was '" + schemaType + "'");
    };
  }

  /** Clients differ in the empty members that they send. */
  private static String object(@Nullable JsonNode value) {
    if (value == null || !hasContent(value)) {
      return "";
    }
    JsonNode copy = value.deepCopy();
    copy.properties().removeIf(member -> !hasContent(member.getValue()));
    return copy.toString();
  }

  private static boolean hasContent(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().anyMatch(SchemaBody::hasContent)
        : !value.isNull() && !value.asText().isEmpty();
  }
}
