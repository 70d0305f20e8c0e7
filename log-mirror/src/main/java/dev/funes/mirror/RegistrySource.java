package dev.funes.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Reads a schema registry that has Confluent's API. Methods throw {@link MirrorException}. */
public final class RegistrySource implements AutoCloseable {
  /** A third of the reads that Confluent Cloud allows to all clients of a registry. */
  public static final int REQUESTS_PER_SECOND_DEFAULT = 25;

  private static final String PREFIX = "schema.registry.";
  private static final int RESPONSE_BYTES_MAX = 32 << 20;
  static final ObjectMapper JSON = new ObjectMapper();

  private final String base;
  private final @Nullable String authorization;
  private final Duration timeout;
  private final HttpClient http;
  private final SubjectSelection selection;
  private final int requestsPerSecond;
  private final RegistryPace pace;

  /** Throws {@link IllegalArgumentException} without the text, which may hold a password. */
  public static URI parseUrl(String text) {
    String rule = "the URL must look like http://HOST:PORT or https://HOST:PORT";
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(rule);
    }
    if (url.getHost() == null
        || url.getQuery() != null
        || !String.valueOf(url.getScheme()).matches("https?")) {
      throw new IllegalArgumentException(rule);
    }
    return url;
  }

  /**
   * @param url a result of {@link #parseUrl}
   * @param properties may have {@code basic.auth.user.info}, {@code bearer.auth.token} and {@code
   *     schema.registry.ssl.*}
   * @throws IllegalArgumentException if a setting is invalid
   */
  public RegistrySource(
      URI url,
      Map<String, String> properties,
      Duration timeout,
      SubjectSelection selection,
      int requestsPerSecond) {
    this.selection = selection;
    this.requestsPerSecond = requestsPerSecond;
    this.pace = new RegistryPace(requestsPerSecond, timeout);
    Map<String, String> own = new HashMap<>(properties);
    own.keySet().removeIf(key -> key.startsWith("ssl."));
    properties.forEach((key, value) -> {
      if (key.startsWith(PREFIX)) {
        own.put(key.substring(PREFIX.length()), value);
      }
    });
    String user = own.getOrDefault("basic.auth.user.info", url.getUserInfo());
    String token = own.get("bearer.auth.token");
    this.authorization =
        user != null
            ? "Basic " + Base64.getEncoder().encodeToString(user.strip().getBytes(UTF_8))
            : token == null ? null : "Bearer " + token.strip();
    this.base =
        url.getScheme()
            + "://"
            + url.getRawAuthority().replaceFirst(".*@", "")
            + url.getRawPath().replaceFirst("/+$", "");
    this.timeout = timeout;
    try (var tls = new DefaultSslEngineFactory()) {
      tls.configure(new ConfigDef().withClientSslSupport().parse(own));
      this.http =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(tls.sslContext())
              .build();
    } catch (KafkaException e) {
      throw new IllegalArgumentException(
          "the registry's TLS settings are invalid: " + MirrorException.reason(e), e);
    }
  }

  SubjectSelection selection() {
    return selection;
  }

  int requestsPerSecond() {
    return requestsPerSecond;
  }

  /** Includes the soft-deleted subjects. */
  List<String> subjects() {
    JsonNode names = get("/subjects?deleted=true");
    if (!names.isArray()) {
      throw failure(MirrorException.Kind.OTHER, "it has no list of subjects", null);
    }
    return names.valueStream().map(JsonNode::asText).toList();
  }

  List<Integer> versions(String subject, boolean withDeleted) {
    return get("/subjects/" + encode(subject) + "/versions?deleted=" + withDeleted)
        .valueStream()
        .map(JsonNode::asInt)
        .toList();
  }

  SourceVersion version(String subject, int number) {
    JsonNode json =
        get(
            "/subjects/"
                + encode(subject)
                + "/versions/"
                + number
                + "?deleted=true&semantics=true");
    if (!json.has("schema")) {
      throw failure(
          MirrorException.Kind.OTHER,
          "it lists version " + number + " but does not return it",
          null);
    }
    return new SourceVersion(subject, number, json);
  }

  /**
   * Returns a subject's own config, which may be missing. The subject "" stands for the default.
   */
  JsonNode config(String subject) {
    return get(subject.isEmpty() ? "/config" : "/config/" + encode(subject));
  }

  static <E extends Enum<E>> E constant(Class<E> type, String name) {
    return EnumSet.allOf(type).stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow(() -> new MirrorException(name + " is not supported"));
  }

  /** Returns a missing node for the status 404. */
  private JsonNode get(String path) {
    try {
      HttpResponse<byte[]> response = pace.send(() -> send(path));
      String status = "status " + response.statusCode() + " for " + path;
      if (RegistryPace.isTemporary(response.statusCode())) {
        throw failure(MirrorException.Kind.UNREACHABLE, status, null);
      }
      return switch (response.statusCode()) {
        case 200 -> JSON.readTree(response.body());
        case 404 -> JSON.missingNode();
        case 401, 403 -> throw failure(MirrorException.Kind.DENIED, status, null);
        default -> throw failure(MirrorException.Kind.OTHER, status, null);
      };
    } catch (IOException e) {
      throw failure(MirrorException.Kind.OTHER, "the response for " + path + " is not JSON", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(MirrorException.Kind.UNREACHABLE, "interrupted", e);
    }
  }

  private HttpResponse<byte[]> send(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
    // Without it, Confluent Cloud and Funes leave out the GUIDs.
    request.header("Confluent-Accept-Unknown-Properties", "true");
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    var call =
        http.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
    try {
      return call.copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      call.cancel(true);
      throw failure(
          MirrorException.Kind.UNREACHABLE,
          e.getCause() instanceof SSLException tls
              ? MirrorException.reason(tls)
              : "no complete response",
          e);
    }
  }

  private MirrorException failure(
      MirrorException.Kind kind, String reason, @Nullable Throwable cause) {
    return new MirrorException(kind, "cannot read the registry at " + base + ": " + reason, cause);
  }

  private static String encode(String subject) {
    return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
