package dev.funes.http.console;

import dev.funes.http.web.Problem;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Serves the files of the console from the class path. */
public final class ConsoleRoutes {
  private static final String CONSOLE = "dev/funes/http/console/";
  private static final String WEBJARS = "META-INF/resources/webjars/";
  private static final Pattern FILE = Pattern.compile("([\\w-]+/)*[\\w-]+(\\.[\\w-]+)+");
  private static final Map<String, String> TYPES =
      Map.of(
          "html",
          "text/html; charset=utf-8",
          "js",
          "text/javascript; charset=utf-8",
          "css",
          "text/css; charset=utf-8",
          "svg",
          "image/svg+xml");

  private ConsoleRoutes() {}

  public static List<Route> of() {
    return List.of(
        Route.get("/", _ -> file(CONSOLE, "index.html")).asPublic(),
        files("/console/lib/lit-html/", WEBJARS + "lit-html/3.3.2/"),
        files("/console/lib/uplot/", WEBJARS + "uplot/1.6.30/dist/"),
        files("/console/", CONSOLE));
  }

  private static Route files(String path, String directory) {
    return Route.get(path + "{file...}", request -> file(directory, request.path("file")))
        .asPublic();
  }

  private static Response file(String directory, String name) {
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type != null && FILE.matcher(name).matches()) {
      try (InputStream in = ConsoleRoutes.class.getResourceAsStream("/" + directory + name)) {
        if (in != null) {
          return Response.of(200, type, in.readAllBytes());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new Problem(404, "NOT_FOUND", "the console has no such file", "", 0);
  }
}
