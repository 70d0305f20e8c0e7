package dev.funes.security.token;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class DownloadedKeysTest {
  private static final Duration REFRESH = Duration.ofMinutes(5);

  @TempDir Path directory;
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger requests = new AtomicInteger();
  private HttpServer provider;
  private DownloadedKeys keys;
  private volatile int status = 200;
  private volatile String body;

  @BeforeEach
  void start() throws Exception {
    body = keySet("first");
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext("/", this::respond);
    provider.createContext("/stalled", exchange -> exchange.sendResponseHeaders(200, 10));
    provider.start();
    keys = open("/keys?secret=hunter2");
    assertThat(keys.refresh().join()).isTrue();
  }

  @AfterEach
  void stop() {
    keys.close();
    provider.stop(0);
  }

  @Test
  void loginsWithUnknownKeysShareOneDownloadAfterThePause() throws Exception {
    body = keySet("second");

    var logins = Stream.generate(keys::refresh).limit(DownloadedKeys.WAITING_MAX).toList();
    assertThat(keys.refresh()).isCompletedWithValue(false);
    assertThat(logins).noneMatch(CompletableFuture::isDone);
    pass(DownloadedKeys.PAUSE);

    assertThat(logins).allMatch(CompletableFuture::join);
    assertThat(keys.keys()).map(SigningKey::id).containsExactly("second");
    assertThat(requests).hasValue(2);
  }

  @Test
  void keysAreRefreshedWithoutALogin() throws Exception {
    body = keySet("second");

    pass(REFRESH);

    await()
        .untilAsserted(() -> assertThat(keys.keys()).map(SigningKey::id).containsExactly("second"));
  }

  @Test
  void aBadResponseKeepsTheLastGoodKeysUntilTheProviderRecovers() throws Exception {
    assertKeysSurvive(503, body, "responded with HTTP 503");
    assertKeysSurvive(302, body, "configure the URL that it redirects to");
    assertKeysSurvive(200, "<html>\nmaintenance</html>", "is not a JSON Web Key Set");
    assertKeysSurvive(200, " ".repeat(KeySets.BYTES_MAX + 1), "1048576");
    assertKeysSurvive(200, "{\"keys\": [{\"kty\": \"oct\", \"k\": \"AA\"}]}", "only public keys");

    body = keySet("second");
    await().until(() -> problemAfterPause().isEmpty());
    assertThat(keys.keys()).map(SigningKey::id).containsExactly("second");
  }

  @Test
  void aStartDuringAnOutageUsesOnlyTheSavedKeysOfTheSameUrl() {
    status = 503;
    DownloadedKeys restarted = open("/keys?secret=hunter2");
    DownloadedKeys moved = open("/other");

    assertThat(restarted.refresh().join()).isFalse();
    assertThat(moved.refresh().join()).isFalse();

    assertThat(restarted.keys()).map(SigningKey::id).containsExactly("first");
    assertThat(moved.keys()).isEmpty();
  }

  @Test
  void aResponseThatStallsTimesOut() {
    assertThatThrownBy(() -> url("/stalled").download(Duration.ofMillis(300)))
        .hasMessage("did not respond within 300 ms");
  }

  @Test
  void closingReleasesTheWaitingLogins() {
    CompletableFuture<Boolean> login = keys.refresh();

    keys.close();

    assertThat(login).isCompletedWithValue(false);
  }

  private void assertKeysSurvive(int newStatus, String newBody, String problem) {
    body = newBody;
    status = newStatus;
    pass(REFRESH);
    await()
        .untilAsserted(
            () -> assertThat(problemAfterPause()).contains(problem).doesNotContain("hunter2"));
    assertThat(keys.keys()).map(SigningKey::id).containsExactly("first");
    assertThat(keys.refresh()).isCompletedWithValue(false);
  }

  private String problemAfterPause() {
    pass(DownloadedKeys.PAUSE);
    return keys.problem().orElse("");
  }

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
    keys.poll();
  }

  private DownloadedKeys open(String path) {
    JwksUrl url = url(path);
    var settings = new KeySettings(url.copyIn(directory, "staff"), url, Set.of("ES256"));
    return new DownloadedKeys(settings, url, Duration.ofSeconds(30), nanos::get);
  }

  private JwksUrl url(String path) {
    return new JwksUrl(
        JwksUrl.parse("http://127.0.0.1:" + provider.getAddress().getPort() + path),
        null,
        REFRESH.toMillis());
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.incrementAndGet();
      if (status == 302) {
        exchange.getResponseHeaders().add("Location", "/moved");
      }
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private static String keySet(String id) throws JOSEException {
    return new JWKSet(new ECKeyGenerator(Curve.P_256).keyID(id).generate()).toString();
  }
}
