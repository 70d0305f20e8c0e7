package dev.funes.http.transport;

import static dev.funes.http.transport.RawHttp.head;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.funes.broker.BrokerErrors;
import dev.funes.http.TestHttp;
import dev.funes.http.TestHttp.Reply;
import dev.funes.http.web.EventStream;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebResponse;
import dev.funes.listener.CloseLog;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** The protocol and its limits, with security off. */
@Tag("cluster")
class HttpTransportTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int BODY_MAX = 4 << 20;
  private static final String CHUNKED = "Transfer-Encoding: chunked";
  private static final Logger CLOSE_LOG = (Logger) LoggerFactory.getLogger(CloseLog.class);
  private static final ListAppender<ILoggingEvent> LOGGED = new ListAppender<>();

  private static TestServer server;

  @BeforeAll
  static void start() throws IOException {
    LOGGED.start();
    CLOSE_LOG.addAppender(LOGGED);
    server = new TestServer(CLUSTER, HttpLimits.DEFAULTS);
  }

  @AfterAll
  static void noInputCausedAStackTrace() {
    server.close();
    CLOSE_LOG.detachAppender(LOGGED);
    assertThat(LOGGED.list).noneMatch(event -> event.getThrowableProxy() != null);
  }

  static Stream<Arguments> badRequests() {
    String post = "POST /api/echo";
    return Stream.of(
        arguments(400, "not valid HTTP/1.1", "hello\r\n\r\n"),
        arguments(400, "not valid HTTP/1.1", head("GET /a b")),
        arguments(400, "not valid HTTP/1.1", head(post, "Content-Length: -1")),
        arguments(400, "not valid HTTP/1.1", head(post, "Content-Length: 1", "Content-Length: 2")),
        arguments(400, "not valid HTTP/1.1", head(post, "Content-Length: 1", CHUNKED)),
        arguments(400, "one Host header", "GET /public HTTP/1.1\r\n\r\n"),
        arguments(400, "one Host header", head("GET /public", "Host: localhost")),
        arguments(400, "must start with '/'", head("OPTIONS *")),
        arguments(400, "q has a '%'", head("GET /api/echo/a?q=5%")),
        arguments(400, "path is not valid UTF-8", head("GET /api/echo/%ff")),
        arguments(400, "chunked encoding", head(post, CHUNKED) + "xyz\r\n"),
        arguments(404, "unknown path /a?b", head("GET /a%1bb")),
        arguments(404, "unknown path", head("GET /api/echo/")),
        arguments(405, "allows GET, HEAD, but not PUT", head("PUT /public")),
        arguments(413, "4194304", head(post, "Content-Length: 4194305", "Expect: 100-continue")),
        arguments(413, "4194304", head(post, CHUNKED) + "400001\r\n" + "x".repeat(BODY_MAX + 1)),
        arguments(413, "16384", head("POST /api/v1/session", "Content-Length: 16385")),
        arguments(414, "32768", head("GET /" + "x".repeat(40_000))),
        arguments(415, "Content-Encoding", head(post, "Content-Encoding: gzip")),
        arguments(417, "Expect", head(post, "Expect: more")),
        arguments(431, "32768", head("GET /public", "X: " + "x".repeat(40_000))),
        arguments(501, "Transfer-Encoding", head(post, "Transfer-Encoding: gzip, chunked")),
        arguments(505, "HTTP/1.1", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
  }

  @ParameterizedTest(name = "{index}: {0} {1}")
  @MethodSource("badRequests")
  void aBadRequestGetsAProblemDocument(int status, String detail, String request)
      throws IOException {
    try (RawHttp client = server.connect()) {
      Reply reply = client.exchange(request);

      assertThat(reply.status()).as(reply.text()).isEqualTo(status);
      assertThat(reply.headers().firstValue("Content-Type")).hasValue("application/problem+json");
      assertThat(reply.json().get("detail").asText()).contains(detail);
    }
  }

  @Test
  void pipelinedRequestsGetTheirResponsesInOrderAlsoAfterTheClientStopsSending()
      throws IOException {
    try (RawHttp client = server.connect()) {
      client.send(
          IntStream.range(100, 200)
              .mapToObj(i -> head("POST /api/echo", "Content-Length: 3") + i + head("GET /nothing"))
              .collect(Collectors.joining()));
      client.socket.shutdownOutput();

      for (int i = 100; i < 200; i++) {
        assertThat(client.read().text()).isEqualTo("" + i);
        assertThat(client.read().status()).isEqualTo(404);
      }
      assertThat(client.readRest()).isEmpty();
    }
  }

  @Test
  void oneConnectionServesEveryFormOfRequest() throws IOException {
    try (RawHttp client = server.connect()) {
      client.send(head("HEAD /api/echo/abc"));
      assertThat(client.readHead().headers().firstValue("Content-Length")).hasValue("10");
      assertThat(client.exchange(head("DELETE /api/echo")).headers().firstValue("Allow"))
          .hasValue("POST");
      assertThat(client.exchange(head("POST /api/echo", CHUNKED, "Expect: 100-continue")).status())
          .isEqualTo(100);
      assertThat(client.exchange("1\r\na\r\n2\r\nbc\r\n0\r\n\r\n").text()).isEqualTo("abc");
      assertThat(
              client.exchange(head("GET http://localhost/api/echo/a+%2F?q=é&q=%C3%A9+;&q")).text())
          .isEqualTo("[\"a+/\",[\"é\",\"é ;\",\"\"]]");
      assertThat(client.exchange("GET /public HTTP/1.0\r\n\r\n").status()).isEqualTo(204);
      assertThat(client.readRest()).isEmpty();
    }
  }

  @Test
  void theBodyOfARejectedRequestIsNeverTakenForARequest() throws IOException {
    String inner = head("GET /public");
    try (RawHttp client = server.connect()) {
      Reply reply =
          client.exchange(head("POST /nothing", "Content-Length: " + inner.length()) + inner);

      assertThat(reply.status()).isEqualTo(404);
      assertThat(client.readRest()).isEmpty();
    }
  }

  @Test
  void theLargestBodyIsServedAndALargerOneGetsItsError() {
    TestHttp http = new TestHttp(HttpClient.newHttpClient(), "http://" + server.address, List.of());
    String body = "0123456789abcdef".repeat(BODY_MAX / 16);

    assertThat(http.post("/api/echo", body).text().equals(body)).isTrue();
    assertThat(http.post("/api/echo", body + "!").json().get("limit").asInt()).isEqualTo(BODY_MAX);
  }

  @Test
  void curlPostsAndGetsACompressedResponse() throws Exception {
    String body = "text ".repeat(1_000);
    Process curl =
        new ProcessBuilder(
                "curl",
                "-qsSi",
                "--noproxy",
                "*",
                "--compressed",
                "-d",
                body,
                "http://" + server.address + "/api/echo")
            .redirectErrorStream(true)
            .start();

    assertThat(new String(curl.getInputStream().readAllBytes(), UTF_8))
        .contains("Content-Encoding: gzip")
        .endsWith(body);
    assertThat(curl.waitFor()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "200, GET, 10.1.2.3:80, X: x",
    "200, GET, [::1]:7090, X: x",
    "200, GET, advertised.example, Sec-Fetch-Site: cross-site",
    "200, POST, proxy.EXAMPLE.:8443, X: x",
    "200, POST, localhost:1, Origin: http://localhost:1",
    "200, POST, localhost:1, Sec-Fetch-Site: same-origin",
    "400, GET, a/b, X: x",
    "403, GET, other.example, X: x",
    "403, GET, 127.0.0.1.other.example, X: x",
    "403, POST, other.example, Sec-Fetch-Site: same-origin",
    "403, POST, localhost:1, Origin: http://localhost:2",
    "403, POST, localhost:1, Origin: null",
    "403, POST, localhost:1, Sec-Fetch-Site: same-site",
    "403, POST, localhost:1, Sec-Fetch-Site: cross-site"
  })
  void otherSitesCannotUseTheApi(int status, String method, String host, String header)
      throws IOException {
    String path = method.equals("GET") ? "/%61pi/user" : "/api/echo";
    try (RawHttp client = server.connect()) {
      Reply reply =
          client.exchange(
              "%s %s HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n".formatted(method, path, host, header));

      assertThat(reply.status()).as(reply.text()).isEqualTo(status);
      assertThat(reply.text().contains("http-allowed-hosts")).isEqualTo(host.contains("other"));
    }
  }

  @ParameterizedTest
  @CsvSource({"403, /subjects", "200, /metrics"})
  void onlyMonitoringAcceptsAnyHost(int status, String path) throws IOException {
    HttpRoute route = HttpRoute.get(path, _ -> WebResponse.json(1));
    try (TestServer other = new TestServer(CLUSTER, HttpLimits.DEFAULTS, route);
        RawHttp client = other.connect()) {
      Reply reply = client.exchange("GET " + path + " HTTP/1.1\r\nHost: other.example\r\n\r\n");

      assertThat(reply.status()).isEqualTo(status);
    }
  }

  @Test
  void slowRequestsAndIdleConnectionsTimeOut() throws IOException {
    try (TestServer slow = new TestServer(CLUSTER, new HttpLimits(100, LONG, SHORT, LONG, LONG));
        RawHttp client = slow.connect()) {
      assertThat(client.exchange("GET /pub").status()).isEqualTo(408);
      assertThat(client.readRest()).isEmpty();
    }
    try (TestServer slow =
            new TestServer(CLUSTER, new HttpLimits(100, LONG, LONG, Duration.ofSeconds(2), LONG));
        RawHttp client = slow.connect()) {
      assertThat(client.exchange(head("POST /api/echo", "Content-Length: 2") + "a").status())
          .isEqualTo(408);
    }
    try (TestServer slow = new TestServer(CLUSTER, new HttpLimits(100, SHORT, LONG, LONG, LONG));
        RawHttp client = slow.connect()) {
      client.socket.setSoTimeout(25_000); // Less than the time allowed for a first request.
      assertThat(client.readRest()).isEmpty();
    }
  }

  @Test
  void bodiesShareALimitAndReleaseTheirPart() throws IOException {
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<WebResponse> release = new CompletableFuture<>();
    HttpRoute hold =
        HttpRoute.post(
            "/hold",
            _ -> {
              held.complete(null);
              return release.join();
            });
    String rest = "Content-Length: 60";
    String body = "x".repeat(60);
    try (TestServer small =
            new TestServer(CLUSTER, new HttpLimits(100, LONG, LONG, LONG, LONG), hold);
        RawHttp first = small.connect();
        RawHttp second = small.connect()) {
      first.send(head("POST /hold", rest) + body);
      await().atMost(LONG).until(held::isDone);

      Reply rejected = second.exchange(head("POST /api/echo", rest) + body);
      assertThat(rejected.status()).isEqualTo(503);
      assertThat(rejected.headers().firstValue("Retry-After")).hasValue("1");

      release.complete(WebResponse.noContent());
      assertThat(first.read().status()).isEqualTo(204);
      assertThat(first.exchange(head("POST /api/echo", rest) + body).text()).isEqualTo(body);
    }
  }

  @Test
  void anEventStreamHasKeepAlivesAndEndsWithItsClientOrItsNode() throws IOException {
    try (TestServer own = new TestServer(CLUSTER, new HttpLimits(100, LONG, LONG, LONG, SHORT));
        RawHttp staying = own.connect()) {
      try (RawHttp leaving = own.connect()) {
        leaving.send("GET /api/events HTTP/1.0\r\nHost: localhost\r\n\r\n");
        assertThat(leaving.readHead().headers().firstValue("Content-Type"))
            .hasValue("text/event-stream");
        await().atMost(LONG).until(() -> leaving.readLine().equals("event: hello"));
        assertThat(
                List.of(
                    leaving.readLine(), leaving.readLine(), leaving.readLine(), leaving.readLine()))
            .containsExactly("id: 1", "data: \"a\\nb\"", "", ": keep-alive");
      }
      await().atMost(LONG).until(() -> own.openStreams.get() == 0);

      assertThat(staying.exchange(head("GET /api/events")).status()).isEqualTo(200);
      own.server.announceShutdown();
      assertThat(staying.readRest()).endsWith("0\r\n\r\n");
      assertThat(own.openStreams).hasValue(0);
    }
  }

  @Test
  void aSourceThatFailsEndsItsStreamWithAProblem() throws IOException {
    WebResponse failing =
        new WebResponse.Events(_ -> {
          throw HttpProblem.of(BrokerErrors.unknownTopic("orders"));
        });
    try (TestServer own =
            new TestServer(CLUSTER, HttpLimits.DEFAULTS, HttpRoute.get("/fail", _ -> failing));
        RawHttp client = own.connect()) {
      client.send(head("GET /fail"));

      assertThat(client.readRest()).contains("event: problem\ndata: {", "UNKNOWN_TOPIC");
    }
  }

  @Test
  void aClientThatDoesNotReadStopsItsSourceAndIsDisconnected() throws IOException {
    CompletableFuture<Integer> sentKib = new CompletableFuture<>();
    HttpRoute flood =
        HttpRoute.get(
            "/flood", _ -> new WebResponse.Events(stream -> sentKib.complete(flood(stream))));
    try (TestServer own =
            new TestServer(CLUSTER, new HttpLimits(100, LONG, LONG, SHORT, LONG), flood);
        RawHttp client = own.connect()) {
      client.send(head("GET /flood"));

      await().atMost(LONG).until(sentKib::isDone);
      assertThat(sentKib.join()).as("only what the sockets buffer").isLessThan(64 << 10);
    }
  }

  private static int flood(EventStream stream) {
    String text = "x".repeat(16 << 10);
    int kib = 0;
    while (kib < 64 << 10 && stream.send("text", null, text)) {
      kib += 16;
    }
    return kib;
  }
}
