package dev.funes.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.ListenerContext;
import dev.funes.http.session.ConsoleSessions;
import dev.funes.http.transport.NodeProbe;
import dev.funes.server.testing.FunesCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class OpenApiTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private static final JsonNode DESCRIPTION = ApiContract.DESCRIPTION;

  @Test
  void theDescriptionHasExactlyTheRoutesOfTheListener() {
    ListenerContext node = NodeProbe.of(CLUSTER);
    List<String> routes =
        HttpListener.routes(node, ConsoleSessions.of(node)).stream()
            .filter(route -> !route.path().matches("/|/console.*|/sso/callback"))
            .map(route -> route.method() + " " + route.path() + (route.isPublic() ? " public" : ""))
            .toList();

    List<String> described = new ArrayList<>();
    operations()
        .forEach((name, operation) -> {
          boolean isPublic = operation.has("security") && operation.get("security").isEmpty();
          described.add(name + (isPublic ? " public" : ""));
        });

    assertThat(described).containsExactlyInAnyOrderElementsOf(routes);
  }

  @Test
  void theServedDescriptionIsTheMergedOne() {
    String path = "/api/v1/openapi.json";

    JsonNode served = ApiContract.check("GET", path, TestHttp.of(CLUSTER, 1).get(path)).ok();

    assertThat(served.toString()).isEqualTo(DESCRIPTION.toString());
    assertThat(served.get("openapi").asText()).startsWith("3.1");
  }

  @Test
  void everyReferenceResolves() {
    assertThat(DESCRIPTION.findValuesAsText("$ref"))
        .isNotEmpty()
        .allMatch(ref -> ref.startsWith("#/") && DESCRIPTION.at(ref.substring(1)).isObject());
  }

  @Test
  void everyOperationHasAUniqueIdAndDescribesItsErrors() {
    Map<String, JsonNode> operations = operations();

    assertThat(operations.values().stream().map(each -> each.path("operationId").asText()))
        .doesNotContain("")
        .doesNotHaveDuplicates();
    operations.forEach((name, operation) ->
        assertThat(operation.get("responses").has("default")).as(name).isTrue());
  }

  @Test
  void everyPathParameterIsDeclared() {
    operations()
        .forEach((name, operation) -> {
          String path = name.substring(name.indexOf('/'));
          List<String> declared =
              Stream.of(DESCRIPTION.get("paths").get(path), operation)
                  .flatMap(owner -> owner.path("parameters").valueStream())
                  .map(OpenApiTest::resolved)
                  .filter(parameter -> parameter.get("in").asText().equals("path"))
                  .map(parameter -> "{" + parameter.get("name").asText() + "}")
                  .toList();
          assertThat(declared)
              .as(name)
              .containsExactlyInAnyOrderElementsOf(
                  Stream.of(path.split("/", -1)).filter(each -> each.startsWith("{")).toList());
        });
  }

  @Test
  void everyExampleOfAJsonBodyMatchesItsSchema() {
    assertThat(
            DESCRIPTION.findValues("application/json").stream().filter(each -> each.has("example")))
        .isNotEmpty()
        .allSatisfy(body ->
            assertThat(ApiContract.errors(body.get("schema"), body.get("example"))).isEmpty());
  }

  @Test
  void theSchemaCheckFindsUndocumentedMissingAndMistypedFields() {
    ObjectNode list = new ObjectMapper().createObjectNode().put("total", 1);
    ObjectNode offset = list.putArray("offsets").addObject();
    offset.put("topic", "t").put("partition", 0).put("offset", 1);
    offset.putNull("commitTimeMillis").putNull("metadata");
    ApiContract.checkSchema("OffsetList", list);

    offset.put("extra", 1).put("partition", "0").remove("metadata");

    assertThatThrownBy(() -> ApiContract.checkSchema("OffsetList", list))
        .hasMessageContainingAll("'extra'", "/offsets/0/partition", "'metadata'");
  }

  private static JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? DESCRIPTION.at(node.get("$ref").asText().substring(1)) : node;
  }

  /** By method and path, such as {@code GET /healthz}. */
  private static Map<String, JsonNode> operations() {
    Map<String, JsonNode> operations = new TreeMap<>();
    for (Map.Entry<String, JsonNode> path : DESCRIPTION.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> field : path.getValue().properties()) {
        if (field.getValue().has("responses")) {
          operations.put(
              field.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), field.getValue());
        }
      }
    }
    return operations;
  }
}
