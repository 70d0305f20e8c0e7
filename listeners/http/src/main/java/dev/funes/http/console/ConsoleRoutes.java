package dev.funes.http.console;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.security.oidc.SingleSignOnSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Serves the files of the console from the class path. Browsers revalidate them on every use. */
public final class ConsoleRoutes {
  private static final String CONSOLE = "dev/funes/http/console/";
  private static final Pattern FILE = Pattern.compile("([\\w-]+/){0,8}[\\w-]+(\\.[\\w-]+){1,4}");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  private ConsoleRoutes() {}

  public static List<HttpRoute> of() {
    return List.of(
        HttpRoute.get("/", request -> file(request, CONSOLE, "index.html")).asPublic(),
        HttpRoute.get(SingleSignOnSettings.CALLBACK_PATH, ConsoleRoutes::callback).asPublic(),
        files("/console/lib/lit-html/", webJar("lit-html")),
        files("/console/lib/uplot/", webJar("uplot") + "dist/"),
        files("/console/", CONSOLE));
  }

  /** The URL holds a code, so the browser must not cache it. */
  private static WebResponse callback(WebRequest request) {
    return file(request, CONSOLE, "index.html").withHeader("Cache-Control", "no-store");
  }

  /** The directory of a WebJar. Its version comes from the jar, so only the pom names it. */
  private static String webJar(String name) {
    byte[] description = read("META-INF/maven/org.webjars.npm/" + name + "/pom.properties");
    if (description == null) {
      throw new IllegalStateException("expected the WebJar " + name + " on the class path");
    }
    Properties properties = new Properties();
    try {
      properties.load(new ByteArrayInputStream(description));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "META-INF/resources/webjars/" + name + "/" + properties.getProperty("version") + "/";
  }

  private static HttpRoute files(String path, String directory) {
    return HttpRoute.get(
            path + "{file...}", request -> file(request, directory, request.path("file")))
        .asPublic();
  }

  private static WebResponse.Full file(WebRequest request, String directory, String name) {
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    byte[] content = type != null && FILE.matcher(name).matches() ? read(directory + name) : null;
    if (type == null || content == null) {
      throw new HttpProblem(
          404, "NOT_FOUND", "the console has no such file; it starts at /", "", 0);
    }
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    String tag = "\"%x-%x\"".formatted(content.length, checksum.getValue());
    WebResponse.Full response =
        request.header("If-None-Match").orElse("").contains(tag)
            ? new WebResponse.Full(304, Map.of(), new byte[0])
            : WebResponse.of(200, type, content);
    // The tag is weak because the transport may compress the file.
    return response.withHeader("ETag", "W/" + tag).withHeader("Cache-Control", "no-cache");
  }

  private static byte @Nullable [] read(String resource) {
    try (InputStream in = ConsoleRoutes.class.getResourceAsStream("/" + resource)) {
      return in == null ? null : in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
