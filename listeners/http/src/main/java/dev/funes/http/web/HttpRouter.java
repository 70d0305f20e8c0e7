package dev.funes.http.web;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the first route that matches a request. A GET route also serves HEAD. Thread-safe. */
public final class HttpRouter {
  /** A route with the values of its path parameters. */
  public record Match(HttpRoute route, Map<String, String> parameters) {}

  private record Entry(HttpRoute route, List<String> pattern) {}

  private final List<Entry> entries;

  public HttpRouter(List<HttpRoute> routes) {
    entries =
        routes.stream()
            .map(route -> new Entry(route, List.of(route.path().split("/", -1))))
            .toList();
  }

  /** Throws {@link HttpProblem} if no route matches. */
  public Match match(String method, List<String> segments) {
    String wanted = method.equals("HEAD") ? "GET" : method;
    Set<String> allowed = new TreeSet<>();
    for (Entry entry : entries) {
      Map<String, String> parameters = parameters(entry.pattern, segments);
      if (parameters != null) {
        if (entry.route.method().equals(wanted)) {
          return new Match(entry.route, parameters);
        }
        allowed.add(entry.route.method());
      }
    }
    String path = String.join("/", segments);
    if (allowed.isEmpty()) {
      throw new HttpProblem(
          404,
          "NOT_FOUND",
          "unknown path " + path + "; /api/v1/openapi.json lists the paths",
          "",
          0);
    }
    if (allowed.contains("GET")) {
      allowed.add("HEAD");
    }
    String methods = String.join(", ", allowed);
    throw new HttpProblem(
            405,
            "METHOD_NOT_ALLOWED",
            "%s allows %s, but not %s".formatted(path, methods, method),
            "",
            0)
        .withHeader("Allow", methods);
  }

  private static @Nullable Map<String, String> parameters(
      List<String> pattern, List<String> segments) {
    Map<String, String> parameters = new HashMap<>();
    for (int i = 0; i < pattern.size() && i < segments.size(); i++) {
      String part = pattern.get(i);
      if (part.endsWith("...}")) {
        parameters.put(
            part.substring(1, part.length() - 4),
            String.join("/", segments.subList(i, segments.size())));
        return parameters;
      } else if (part.startsWith("{") && !segments.get(i).isEmpty()) {
        parameters.put(part.substring(1, part.length() - 1), segments.get(i));
      } else if (!part.equals(segments.get(i))) {
        return null;
      }
    }
    return pattern.size() == segments.size() ? parameters : null;
  }
}
