package dev.funes.http.openapi;

import dev.funes.http.web.ApiJson;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Serves the OpenAPI description, which is merged from several files on first use. */
public final class OpenApiRoutes {
  private static final String BASE = "base.yaml";
  private static final List<String> PARTS =
      List.of(
          "session.yaml",
          "topics.yaml",
          "records.yaml",
          "mirrors.yaml",
          "groups.yaml",
          "transactions.yaml",
          "queues.yaml",
          "queue-records.yaml",
          "removal.yaml",
          "trace.yaml",
          "impact.yaml",
          "exchanges.yaml",
          "subjects.yaml",
          "registry.yaml",
          "cluster.yaml",
          "partition-moves.yaml",
          "access.yaml",
          "roles.yaml",
          "connections.yaml",
          "backups.yaml",
          "monitoring.yaml");

  private OpenApiRoutes() {}

  /** Defers the parsing, so that it does not delay the start of a node. */
  private static final class Lazy {
    static final byte[] JSON = ApiJson.write(description());
  }

  public static List<HttpRoute> of() {
    return List.of(HttpRoute.get("/api/v1/openapi.json", OpenApiRoutes::get).asPublic());
  }

  private static WebResponse get(WebRequest request) {
    request.allowQuery();
    return WebResponse.of(200, "application/json", Lazy.JSON);
  }

  /** Returns a new copy of the description. */
  public static Map<String, Object> description() {
    Map<String, Object> merged = load(BASE);
    for (String file : PARTS) {
      Map<String, Object> part = load(file);
      addAll(child(merged, "paths"), child(part, "paths"), file);
      Map<String, Object> components = child(part, "components");
      for (String kind : components.keySet()) {
        addAll(child(child(merged, "components"), kind), child(components, kind), file);
      }
    }
    return merged;
  }

  private static void addAll(Map<String, Object> merged, Map<String, Object> part, String file) {
    part.forEach((name, value) -> {
      if (merged.put(name, value) != null) {
        throw new IllegalStateException(file + " defines " + name + " a second time");
      }
    });
  }

  @SuppressWarnings("unchecked") // The files are part of the build.
  private static Map<String, Object> child(Map<String, Object> parent, String name) {
    return (Map<String, Object>) parent.computeIfAbsent(name, _ -> new LinkedHashMap<>());
  }

  private static Map<String, Object> load(String file) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    try (InputStream yaml = OpenApiRoutes.class.getResourceAsStream(file)) {

      return new Yaml(new SafeConstructor(options)).load(Objects.requireNonNull(yaml, file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
