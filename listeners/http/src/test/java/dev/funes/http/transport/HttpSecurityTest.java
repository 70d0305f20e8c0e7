package dev.funes.http.transport;

import static dev.funes.http.TestHttp.basic;
import static dev.funes.http.transport.RawHttp.head;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.QuotaLimits;
import dev.funes.http.TestHttp;
import dev.funes.http.TestHttp.Reply;
import dev.funes.security.TokenSettings;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Credentials and sessions on a node that requires TLS. */
@Tag("cluster")
class HttpSecurityTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String SESSION = "/api/v1/session";
  private static final String PASSWORD = "pass:wörd";

  private static ECKey key;

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withListener("http").withTokens(tokenSettings());

  private static TestServer server;
  private static Admin admin;
  private static TestHttp unauthenticated;

  @BeforeAll
  static void start() throws IOException {
    server = new TestServer(CLUSTER, HttpLimits.DEFAULTS);
    admin = TestHttp.admin(CLUSTER);
    unauthenticated = TestHttp.overTls(CLUSTER, server.address, null);
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  @Test
  void withoutCredentialsOnlyPublicRoutesAreServed() {
    Reply rejected = unauthenticated.get("/api/user");
    Reply inBrowser = unauthenticated.withHeader("Sec-Fetch-Site", "same-origin").get("/api/user");

    assertThat(rejected.status()).isEqualTo(401);
    assertThat(rejected.headers().firstValue("WWW-Authenticate").orElseThrow()).startsWith("Basic");
    assertThat(inBrowser.headers().allValues("WWW-Authenticate"))
        .containsExactly("Bearer realm=\"funes\"");
    assertThat(unauthenticated.get("/public").status()).isEqualTo(204);
    assertThat(unauthenticated.get(SESSION).text())
        .isEqualTo(
            "{\"securityEnabled\":true,\"principal\":null,\"tokensAccepted\":true,\"singleSignOn\":false,\"nodeId\":1}");
    assertThat(TestHttp.overTls(CLUSTER, 1).get("/metrics").status()).isEqualTo(401);
  }

  @Test
  void plaintextIsToldToUseTls() throws IOException {
    try (RawHttp client = server.connect()) {
      assertThat(client.exchange(head("GET /api/user")).json().get("code").asText())
          .isEqualTo("TLS_REQUIRED");
      assertThat(client.readRest()).isEmpty();
    }
  }

  @Test
  void aHeaderTakesPrecedenceOverTheCertificate() throws JOSEException {
    TestHttp carol = TestHttp.overTls(CLUSTER, server.address, "carol");

    assertThat(user(carol)).isEqualTo("carol");
    assertThat(user(carol.withHeader("Authorization", "Bearer " + token("dave"))))
        .isEqualTo("dave");
    assertThat(carol.withHeader("Authorization", "Bearer x").get("/api/user").status())
        .isEqualTo(401);
    assertThat(carol.withHeader("Authorization", "Basic !").get("/api/user").status())
        .isEqualTo(401);
    assertThat(user(carol)).isEqualTo("carol");
  }

  @Test
  void aNewPasswordEndsTheLoginsSessionsAndStreamsOfTheOldOne() {
    try {
      admin.security().createUser("alice", PASSWORD);
    } catch (FunesException e) {
      // The client repeated the request, and found the user that its first attempt had created.
      assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    }
    TestHttp byPassword = unauthenticated.withHeader("Authorization", basic("alice", PASSWORD));
    TestHttp bySession = logIn(credentials("alice", PASSWORD));
    assertThat(user(byPassword)).isEqualTo("alice");
    assertThat(user(bySession)).isEqualTo("alice");

    try (Stream<String> events = byPassword.lines("/api/events").body()) {
      admin.security().setPassword("alice", "another password");

      assertThat(events.toList())
          .contains("event: problem")
          .anyMatch(line -> line.contains("UNAUTHENTICATED"));
    }
    assertThat(decided(() -> byPassword.get("/api/user")).status()).isEqualTo(401);
    assertThat(bySession.get("/api/user").text()).contains("the session has ended");
    assertThat(bySession.get(SESSION).ok().get("principal").isNull()).isTrue();
  }

  @Test
  void aLogoutEndsTheSessionAndItsStreams() throws JOSEException {
    TestHttp session = logIn("{\"token\":\"" + token("erin") + "\"}");
    assertThat(session.get(SESSION).ok().get("principal").asText()).isEqualTo("erin");

    try (Stream<String> events = session.lines("/api/events").body()) {
      assertThat(session.delete(SESSION).headers().firstValue("Set-Cookie").orElseThrow())
          .endsWith("Max-Age=0");

      assertThat(events.toList()).contains("event: problem");
    }
    assertThat(session.get("/api/user").status()).isEqualTo(401);
  }

  @Test
  void aFailedLoginSetsNoCookieAndIsAudited() throws IOException {
    Reply reply = decided(() -> unauthenticated.post(SESSION, credentials("frank", PASSWORD)));

    assertThat(reply.status()).isEqualTo(401);
    assertThat(reply.headers().firstValue("Set-Cookie")).isEmpty();
    assertThat(unauthenticated.post(SESSION, "{\"user\":\"frank\"}").status()).isEqualTo(400);
    Path log = NodeProbe.of(CLUSTER).broker().nodeSecurity().orElseThrow().auditLog();
    await()
        .atMost(LONG)
        .untilAsserted(() ->
            assertThat(Files.readAllLines(log))
                .anyMatch(line ->
                    line.matches(".*authentication-failed.*frank.*\"http\".*\"session\".*")));
    assertThat(Files.readString(log)).doesNotContain("pass:w");
  }

  @Test
  void aConnectionQuotaRejectsFurtherConnections() throws IOException {
    admin.security().alterQuota("grace", QuotaLimits.NONE.withConnections(1));
    try (RawHttp first = connect("grace")) {
      assertThat(first.exchange(head("GET /api/user")).status()).isEqualTo(200);

      await()
          .atMost(LONG)
          .untilAsserted(() -> assertThat(once("grace").text()).contains("quota of 1 connections"));
    }
    await().atMost(LONG).until(() -> once("grace").status() == 200);
  }

  private static Reply once(String user) throws IOException {
    try (RawHttp client = connect(user)) {
      return client.exchange(head("GET /api/user"));
    }
  }

  private static RawHttp connect(String user) throws IOException {
    return new RawHttp(
        TestHttp.tls(CLUSTER, user).getSocketFactory().createSocket("127.0.0.1", server.port));
  }

  private static TestHttp logIn(String body) {
    Reply reply = decided(() -> unauthenticated.post(SESSION, body));
    String cookie =
        reply
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow(() -> new AssertionError(reply.text()));
    assertThat(cookie)
        .startsWith("__Host-funes-1-" + server.port + "=")
        .contains("; Secure", "; HttpOnly", "; SameSite=Strict");
    return unauthenticated.withHeader(
        "Cookie", "other=1; " + cookie.substring(0, cookie.indexOf(';')));
  }

  private static String user(TestHttp http) {
    return decided(() -> http.get("/api/user")).ok().asText();
  }

  private static Reply decided(Callable<Reply> request) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(LONG)
        .until(request, reply -> reply.status() != 503);
  }

  private static String credentials(String user, String password) {
    return "{\"user\":\"%s\",\"password\":\"%s\"}".formatted(user, password);
  }

  private static String token(String user) throws JOSEException {
    Date expiry = Date.from(Instant.now().plusSeconds(3_600));
    SignedJWT token =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.ES256),
            new JWTClaimsSet.Builder()
                .subject(user)
                .audience("funes")
                .issuer("tests")
                .expirationTime(expiry)
                .build());
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  private static TokenSettings tokenSettings() {
    try {
      key = new ECKeyGenerator(Curve.P_256).generate();
      Path file = Files.createTempFile("funes-keys", ".json");
      file.toFile().deleteOnExit();
      Files.writeString(file, new JWKSet(key).toString());
      return new TokenSettings(file, Set.of("ES256"), "funes", "tests", "sub");
    } catch (IOException | JOSEException e) {
      throw new IllegalStateException(e);
    }
  }
}
