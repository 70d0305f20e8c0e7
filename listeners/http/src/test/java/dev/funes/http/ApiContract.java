package dev.funes.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.funes.http.openapi.OpenApiRoutes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Checks responses against the OpenAPI description, and rejects undocumented fields. */
public final class ApiContract {
  static final ObjectNode DESCRIPTION = new ObjectMapper().valueToTree(OpenApiRoutes.description());

  private static final ObjectNode STRICT = closed(DESCRIPTION.deepCopy());
  private static final SchemaRegistry REGISTRY =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
  private static final Map<JsonNode, Schema> SCHEMAS = new ConcurrentHashMap<>();

  private ApiContract() {}

  /** Checks the status, the content type and the body. The path may have a query. */
  public static TestHttp.Reply check(String method, String path, TestHttp.Reply reply) {
    String what = "%s %s: %d %s".formatted(method, path, reply.status(), reply.text());
    JsonNode responses = pathItem(path).path(method.toLowerCase(Locale.ROOT)).path("responses");
    String status = Integer.toString(reply.status());
    JsonNode response =
        responses.path(reply.status() >= 400 && !responses.has(status) ? "default" : status);
    assertThat(response.isObject()).as("the status is documented for %s", what).isTrue();
    if (response.has("$ref")) {
      response = STRICT.at(response.get("$ref").asText().substring(1));
    }
    if (!response.has("content")) {
      assertThat(reply.text()).as(what).isEmpty();
      return reply;
    }
    String type = reply.headers().firstValue("Content-Type").orElse("").replaceFirst(";.*", "");
    assertThat(response.get("content").has(type))
        .as("%s is documented for %s", type, what)
        .isTrue();
    if (type.endsWith("json")) {
      assertThat(errors(response.get("content").get(type).get("schema"), reply.json()))
          .as(what)
          .isEmpty();
    }
    return reply;
  }

  /** Checks a value, such as the data of an event, against one of {@code components.schemas}. */
  public static JsonNode checkSchema(String name, JsonNode value) {
    assertThat(errors(STRICT.at("/components/schemas").required(name), value))
        .as("%s %s", name, value)
        .isEmpty();
    return value;
  }

  static List<String> errors(JsonNode schema, JsonNode value) {
    return SCHEMAS.computeIfAbsent(schema, ApiContract::compile).validate(value).stream()
        .map(String::valueOf)
        .toList();
  }

  private static Schema compile(JsonNode schema) {
    ObjectNode root = schema.deepCopy();
    // References point to #/components, which the validator follows only under a known keyword.
    root.set("$defs", STRICT.at("/components/schemas"));
    return REGISTRY.getSchema(root.toString().replace("#/components/schemas/", "#/$defs/"));
  }

  private static JsonNode pathItem(String path) {
    String bare = path.replaceFirst("\\?.*", "");
    return STRICT.get("paths").properties().stream()
        .filter(item -> bare.matches(item.getKey().replaceAll("\\{\\w+}", "[^/]+")))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseThrow(() -> new AssertionError(bare + " is not documented"));
  }

  /** The published schemas are open, because responses may gain fields. */
  private static <T extends JsonNode> T closed(T node) {
    node.forEach(ApiContract::closed);
    if (node instanceof ObjectNode schema
        && schema.has("properties")
        && !schema.has("additionalProperties")) {
      schema.put("additionalProperties", false);
    }
    return node;
  }
}
