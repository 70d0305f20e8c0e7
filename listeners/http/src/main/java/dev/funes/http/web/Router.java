package dev.funes.http.web;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the route of a request. */
public final class Router {
  /** A route with the values of its path parameters. */
  public record Match(Route route, Map<String, String> parameters) {}

  private final List<Route> routes;

  public Router(List<Route> routes) {
    this.routes = List.copyOf(routes);
  }

  /** Throws {@link Problem} if no route matches. */
  public Match match(String method, String rawPath) {
    List<String> segments =
        Stream.of(rawPath.split("/", -1))
            .map(each -> URLDecoder.decode(each.replace("+", "%2B"), StandardCharsets.UTF_8))
            .toList();
    for (Route route : routes) {
      Map<String, String> parameters = parameters(route.path().split("/", -1), segments);
      if (parameters != null && route.method().equals(method)) {
        return new Match(route, parameters);
      }
    }
    throw new Problem(404, "NOT_FOUND", "no route for " + method + " " + rawPath, "", 0);
  }

  private static @Nullable Map<String, String> parameters(String[] pattern, List<String> segments) {
    Map<String, String> parameters = new HashMap<>();
    for (int i = 0; i < pattern.length && i < segments.size(); i++) {
      String part = pattern[i];
      if (part.endsWith("...}")) {
        parameters.put(
            part.substring(1, part.length() - 4),
            String.join("/", segments.subList(i, segments.size())));
        return parameters;
      } else if (part.startsWith("{")) {
        parameters.put(part.substring(1, part.length() - 1), segments.get(i));
      } else if (!part.equals(segments.get(i))) {
        return null;
      }
    }
    return pattern.length == segments.size() ? parameters : null;
  }
}
