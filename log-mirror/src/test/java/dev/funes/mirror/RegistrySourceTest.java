package dev.funes.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistrySourceTest {
  private final Queue<Integer> failures = new ConcurrentLinkedQueue<>();
  private Duration timeout = Duration.ofSeconds(30);
  private HttpServer server;
  private volatile int status = 200;
  private volatile String body = "[]";
  private volatile URI requested;
  private volatile String authorization;

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ann:secret@host",
        "ftp://ann:secret@host",
        "http://host?secret",
        "http://ann:a secret@host"
      })
  void anInvalidUrlIsRejectedWithoutRepeatingIt(String url) {
    assertThatThrownBy(() -> RegistrySource.parseUrl(url))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }

  @Test
  void softDeletedSubjectsAreRequestedToo() {
    body = "[\"a\", \"b\"]";

    assertThat(subjects("", Map.of())).containsExactly("a", "b");
    assertThat(requested).hasParameter("deleted", "true");
    assertThat(authorization).isNull();
  }

  @Test
  void aSubjectIsOnePathSegmentBelowTheBasePath() {
    body = "[1, 3]";
    try (RegistrySource source = open("", Map.of())) {
      assertThat(source.versions("a/b c+d", false)).containsExactly(1, 3);
    }

    assertThat(requested.getRawPath()).isEqualTo("/base/subjects/a%2Fb%20c%2Bd/versions");
  }

  @Test
  void anUnknownSubjectHasNoVersionsAndNoCompatibilityMode() {
    status = 404;
    try (RegistrySource source = open("", Map.of())) {
      assertThat(source.versions("a", true)).isEmpty();
      assertThat(source.config("a")).isEmpty();
    }
  }

  @Test
  void configuredCredentialsOverrideThoseOfTheUrl() {
    subjects("ann:secret@", Map.of());
    assertThat(authorization).isEqualTo(basic("ann:secret"));

    subjects("ann:secret@", Map.of("schema.registry.basic.auth.user.info", "bob:other "));
    assertThat(authorization).isEqualTo(basic("bob:other"));
  }

  @Test
  void aTokenIsSentAsABearerToken() {
    subjects("", Map.of("bearer.auth.token", "token"));
    assertThat(authorization).isEqualTo("Bearer token");
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 403})
  void aDenialIsReportedWithoutThePassword(int denial) {
    status = denial;

    assertThatThrownBy(() -> subjects("ann:secret@", Map.of()))
        .hasMessageContaining("status " + denial)
        .hasMessageNotContaining("secret")
        .isInstanceOfSatisfying(
            MirrorException.class,
            e -> assertThat(e.kind()).isEqualTo(MirrorException.Kind.DENIED));
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{}"})
  void anotherKindOfServerIsNotTakenForAnEmptyRegistry(String page) {
    body = page;

    assertThatThrownBy(() -> subjects("", Map.of())).isInstanceOf(MirrorException.class);
  }

  @Test
  void aBusyRegistryIsAskedAgain() {
    failures.addAll(List.of(429, 503));
    body = "[\"a\"]";

    assertThat(subjects("", Map.of())).containsExactly("a");
  }

  @Test
  void aRegistryThatStaysBusyIsAnOutage() {
    status = 429;
    timeout = Duration.ofMillis(300);

    assertThatThrownBy(() -> subjects("", Map.of()))
        .hasFieldOrPropertyWithValue("kind", MirrorException.Kind.UNREACHABLE);
  }

  @ParameterizedTest
  @CsvSource({
    "7, 7000",
    "'Thu, 01 Jan 1970 00:00:09 GMT', 9000",
    "86400, 300000",
    "-1, 0",
    "soon, 0"
  })
  void retryAfterHasSecondsOrADate(String header, long millis) {
    assertThat(RegistryPace.retryAfterMillis(header, Instant.EPOCH)).isEqualTo(millis);
  }

  private List<String> subjects(String userInfo, Map<String, String> properties) {
    try (RegistrySource source = open(userInfo, properties)) {
      return source.subjects();
    }
  }

  private RegistrySource open(String userInfo, Map<String, String> properties) {
    String url = "http://%s127.0.0.1:%d/base/".formatted(userInfo, server.getAddress().getPort());
    return new RegistrySource(
        RegistrySource.parseUrl(url), properties, timeout, SubjectSelection.ALL, 1_000);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      requested = exchange.getRequestURI();
      authorization = exchange.getRequestHeaders().getFirst("Authorization");
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(failures.isEmpty() ? status : failures.remove(), bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private static String basic(String credentials) {
    return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }
}
