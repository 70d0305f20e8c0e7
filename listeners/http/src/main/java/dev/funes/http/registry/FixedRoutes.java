package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes with which clients discover features. Their responses never change. */
final class FixedRoutes {
  private static final Mode READ_WRITE = new Mode("READWRITE");

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Mode(@Nullable String mode) {}

  private FixedRoutes() {}

  static List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/schemas/types", json(_ -> List.of("AVRO", "JSON", "PROTOBUF", "XSD"))),
        HttpRoute.get("/contexts", json(_ -> List.of("."))),
        HttpRoute.get("/mode", json(_ -> READ_WRITE)),
        HttpRoute.put("/mode", json(FixedRoutes::setMode)),
        HttpRoute.get("/mode/{subject}", json(_ -> READ_WRITE)),
        HttpRoute.put("/mode/{subject}", json(FixedRoutes::setMode)),
        // Newer serializers ask for a topic's subject here, and fall back to TOPIC-value.
        HttpRoute.get("/associations/resources/{namespace}/{name}", json(_ -> List.of())));
  }

  private static Mode setMode(WebRequest request) {
    if (!"READWRITE".equalsIgnoreCase(request.json(Mode.class).mode())) {
      throw HttpProblem.invalid("mode", "mode must be READWRITE; the others are not supported");
    }
    return READ_WRITE;
  }
}
