package dev.funes.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.security.tls.Pem;
import dev.funes.server.testing.FunesCluster;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Sends requests to one node of a test cluster. With security on, {@link #as} sends them as a user,
 * and {@link #admin} adds the user's access rules.
 */
public final class TestHttp {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** A response with its body as text. */
  public record Reply(int status, HttpHeaders headers, String text) {
    public JsonNode json() {
      try {
        return JSON.readTree(text);
      } catch (IOException e) {
        throw new AssertionError("not JSON: " + text, e);
      }
    }

    /** The body, after a check that the status is 2xx. */
    public JsonNode ok() {
      assertThat(status).as(text).isBetween(200, 299);
      return json();
    }
  }

  private final HttpClient client;
  private final String base;
  private final List<String> headers;

  public TestHttp(HttpClient client, String base, List<String> headers) {
    this.client = client;
    this.base = base;
    this.headers = headers;
  }

  public static TestHttp of(FunesCluster cluster, int node) {
    return new TestHttp(CLIENT, "http://" + cluster.address("http", node), List.of());
  }

  /**
   * Connects to a secure cluster with the certificate of any user; {@code admin} may do anything.
   */
  public static TestHttp as(FunesCluster cluster, int node, String user) {
    return overTls(cluster, cluster.address("http", node), user);
  }

  /** Connects to a secure cluster without credentials. */
  public static TestHttp overTls(FunesCluster cluster, int node) {
    return overTls(cluster, cluster.address("http", node), null);
  }

  /** Each result has its own connections. The user is null for no certificate. */
  public static TestHttp overTls(FunesCluster cluster, String address, String user) {
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(tls(cluster, user))
            .build();
    return new TestHttp(client, "https://" + address, List.of());
  }

  /** The user is null for no certificate. */
  public static SSLContext tls(FunesCluster cluster, String user) {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(cluster.caFile().toFile());
    if (user != null) {
      builder.keyManager(
          Pem.privateKey(cluster.keyFile(user)),
          Pem.certificates(cluster.certificateFile(user)).toArray(X509Certificate[]::new));
    }
    try {
      return ((JdkSslContext) builder.build()).context();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Opens a client of a secure cluster as its super-user. The caller closes it. */
  public static Admin admin(FunesCluster cluster) {
    return Admin.open(adminConfig(cluster));
  }

  public static ClientConfig adminConfig(FunesCluster cluster) {
    return ClientConfig.builder()
        .servers(cluster.addresses())
        .tls(cluster.caFile())
        .certificate(cluster.certificateFile("admin"), cluster.keyFile("admin"))
        .build();
  }

  public static String basic(String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  public TestHttp withHeader(String name, String value) {
    return new TestHttp(
        client, base, Stream.concat(headers.stream(), Stream.of(name, value)).toList());
  }

  public Reply get(String path) {
    return send("GET", path, null, new byte[0]);
  }

  public Reply delete(String path) {
    return send("DELETE", path, null, new byte[0]);
  }

  public Reply post(String path, String json) {
    return send("POST", path, json);
  }

  public Reply send(String method, String path, String json) {
    return send(method, path, "application/json", json.getBytes(StandardCharsets.UTF_8));
  }

  public Reply send(String method, String path, String contentType, byte[] body) {
    HttpRequest.Builder request =
        request(path).method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    if (contentType != null) {
      request.header("Content-Type", contentType);
    }
    HttpResponse<String> response = exchange(request, HttpResponse.BodyHandlers.ofString());
    return new Reply(response.statusCode(), response.headers(), response.body());
  }

  /** Opens a stream of server-sent events. The caller closes the body. */
  public HttpResponse<Stream<String>> lines(String path) {
    return exchange(request(path), HttpResponse.BodyHandlers.ofLines());
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base + path)).timeout(Duration.ofSeconds(60));
    return headers.isEmpty() ? request : request.headers(headers.toArray(String[]::new));
  }

  private <T> HttpResponse<T> exchange(
      HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
    try {
      return client.send(request.build(), body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
