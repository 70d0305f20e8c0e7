package dev.funes.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.funes.store.StoreSettings.S3;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Responses of Amazon's and Google's stores that the other tests' server does not give. */
class S3ProvidersTest {
  private static final Set<String> STORED = ConcurrentHashMap.newKeySet();
  private static final String REGION = "us-east-1";

  private HttpServer server;
  private URI endpoint;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", S3ProvidersTest::respond);
    server.start();
    endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void deletingAMissingObjectSucceedsUnlessTheBucketIsMissing() throws IOException {
    try (ObjectStore store = open(REGION)) {
      store.delete("NoSuchKey");
      assertThatThrownBy(() -> store.delete("NoSuchBucket")).isInstanceOf(StoreException.class);
    }
  }

  @Test
  void aBucketInAnotherRegionIsFound() throws IOException {
    try (ObjectStore store = open("eu-west-1")) {
      store.put("redirected", new byte[10]);
    }

    assertThat(STORED).contains("/funes/redirected");
  }

  @Test
  void onlyAmazonsRegionComesFromTheEnvironment() {
    var both = Map.of("AWS_REGION", "eu-west-1", "AWS_DEFAULT_REGION", "eu-west-2");
    var second = Map.of("AWS_REGION", "", "AWS_DEFAULT_REGION", "eu-west-2");

    assertThat(S3.defaultRegion(null, both::get)).isEqualTo("eu-west-1");
    assertThat(S3.defaultRegion(null, second::get)).isEqualTo("eu-west-2");
    assertThat(S3.defaultRegion(null, _ -> null)).isEqualTo(REGION);
    assertThat(S3.defaultRegion(endpoint, both::get)).isEqualTo(REGION);
    assertThatThrownBy(() -> S3.defaultRegion(null, _ -> "a/b")).hasMessageContaining("AWS_REGION");
  }

  private ObjectStore open(String region) {
    return new S3Store(
        new S3("funes", "", endpoint, region, true, null, null, 30_000),
        Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret")::get);
  }

  /** A deletion fails with its key as the error code. */
  private static void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      var _ = exchange.getRequestBody().readAllBytes();
      if (!exchange.getRequestHeaders().getFirst("Authorization").contains(REGION)) {
        exchange.getResponseHeaders().set("x-amz-bucket-region", REGION);
        fail(exchange, 301, "PermanentRedirect");
      } else if (exchange.getRequestMethod().equals("DELETE")) {
        fail(exchange, 404, exchange.getRequestURI().getPath().replace("/funes/", ""));
      } else {
        STORED.add(exchange.getRequestURI().getPath());
        exchange.sendResponseHeaders(200, -1);
      }
    }
  }

  private static void fail(HttpExchange exchange, int status, String code) throws IOException {
    byte[] body = ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }
}
