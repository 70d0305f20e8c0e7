package dev.funes.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.Schema;
import dev.funes.client.SchemaReference;
import dev.funes.client.SchemaType;

/** A version of a subject, as Confluent's API describes it. */
record SourceVersion(String subject, int number, JsonNode json) {
  int id() {
    return json.path("id").asInt();
  }

  Schema schema() {
    Schema schema =
        Schema.of(
            RegistrySource.constant(SchemaType.class, json.path("schemaType").asText("AVRO")),
            json.path("schema").asText());
    for (JsonNode each : json.path("references")) {
      schema =
          schema.withReference(
              new SchemaReference(
                  each.path("name").asText(),
                  each.path("subject").asText().replaceFirst("^:\\.:", ""),
                  each.path("version").asInt()));
    }
    return schema
        .withContract(object("metadata"), object("ruleSet"))
        .withGuid(json.path("guid").asText(""));
  }

  /** True for the rules ENCRYPT and ENCRYPT_PAYLOAD, whose keys clients get from the registry. */
  boolean encrypts() {
    return json.path("ruleSet")
        .valueStream()
        .flatMap(JsonNode::valueStream)
        .anyMatch(rule -> rule.path("type").asText().startsWith("ENCRYPT"));
  }

  /** Whether the "subject" or the "schema" has the legacy semantics. Only Funes reports that. */
  boolean isLegacy(String part) {
    return json.path("legacySemantics").valueStream().anyMatch(each -> each.asText().equals(part));
  }

  private String object(String field) {
    return json.path(field).isEmpty() ? "" : json.path(field).toString();
  }
}
