package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Request;
import dev.funes.http.web.Route;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes with which clients discover features. Their responses never change. */
final class FixedRoutes {
  private static final Mode READ_WRITE = new Mode("READWRITE");

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Mode(@Nullable String mode) {}

  private FixedRoutes() {}

  static List<Route> routes() {
    return List.of(
        Route.get("/schemas/types", json(_ -> List.of("AVRO", "JSON", "PROTOBUF", "XSD"))),
        Route.get("/contexts", json(_ -> List.of("."))),
        Route.get("/mode", json(_ -> READ_WRITE)),
        Route.put("/mode", json(FixedRoutes::setMode)),
        Route.get("/mode/{subject}", json(_ -> READ_WRITE)),
        Route.put("/mode/{subject}", json(FixedRoutes::setMode)),
        // Newer serializers ask for a topic's subject here, and fall back to TOPIC-value.
        Route.get("/associations/resources/{namespace}/{name}", json(_ -> List.of())));
  }

  private static Mode setMode(Request request) {
    if (!"READWRITE".equalsIgnoreCase(request.json(Mode.class).mode())) {
      throw Problem.invalid("mode", "mode must be READWRITE; the others are not supported");
    }
    return READ_WRITE;
  }
}
