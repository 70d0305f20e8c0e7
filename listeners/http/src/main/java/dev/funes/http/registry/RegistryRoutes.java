package dev.funes.http.registry;

import dev.funes.broker.SchemaApi;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The routes of Confluent's API. Unlike those under {@code /api/v1}, they ignore unknown parameters
 * and fields, because clients send those of the newest registry that they know.
 */
public final class RegistryRoutes {
  static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";

  /** In the order of preference. */
  private static final List<String> MEDIA_TYPES =
      List.of(MEDIA_TYPE, "application/vnd.schemaregistry+json", "application/json");

  private RegistryRoutes() {}

  public static List<HttpRoute> of(SchemaApi schemas) {
    return Stream.of(
            new SubjectRoutes(schemas).routes(),
            new SchemaRoutes(schemas).routes(),
            new CompatibilityRoutes(schemas).routes(),
            new ModeRoutes(schemas).routes(),
            FixedRoutes.routes())
        .flatMap(List::stream)
        .map(route -> route.withErrors(RegistryErrors::response))
        .toList();
  }

  /** Makes a handler that responds with the JSON of a value, in a type that the client accepts. */
  static HttpRoute.Handler json(Function<WebRequest, Object> body) {
    return request -> {
      String accept = request.header("Accept").orElse("").toLowerCase(Locale.ROOT);
      String type = MEDIA_TYPES.stream().filter(accept::contains).findFirst().orElse(MEDIA_TYPE);
      return WebResponse.json(body.apply(request)).withHeader("Content-Type", type);
    };
  }
}
