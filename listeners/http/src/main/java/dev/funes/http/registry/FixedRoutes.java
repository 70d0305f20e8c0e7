package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import dev.funes.http.web.HttpRoute;
import java.util.List;

/** The routes with which clients discover features. Their responses never change. */
final class FixedRoutes {

  private FixedRoutes() {}

  static List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/schemas/types", json(_ -> List.of("AVRO", "JSON", "PROTOBUF", "XSD"))),
        HttpRoute.get("/contexts", json(_ -> List.of("."))),
        // Newer serializers ask for a topic's subject here, and fall back to TOPIC-value.
        HttpRoute.get("/associations/resources/{namespace}/{name}", json(_ -> List.of())));
  }
}
