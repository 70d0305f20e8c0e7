package dev.funes.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.funes.store.StoreSettings.WebIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The SDK against one server on loopback, which acts as STS and as S3. */
final class WebIdentityTest {
  private static final String ROLE = "arn:aws:iam::123456789012:role/funes";
  private static final WebIdentity UNSET = new WebIdentity(null, null, null);

  /** The SDK renews credentials two to five minutes before they expire, and drops them at one. */
  private static final Duration DUE_FOR_RENEWAL = Duration.ofSeconds(115);

  @TempDir Path directory;
  private final Map<String, String> environment = new HashMap<>();
  private final List<String> exchanges = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private URI endpoint;
  private Path token;
  private volatile Duration lifetime = Duration.ofHours(1);
  private volatile int stsStatus = 200;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::assumeRole);
    server.createContext("/funes/", WebIdentityTest::echoCredentials);
    server.start();
    endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    token = Files.writeString(directory.resolve("token"), "hunter2\n");
    environment.put("AWS_ROLE_ARN", ROLE);
    environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
    environment.put("AWS_ENDPOINT_URL_STS", endpoint.toString());
    // Even a client that ignored its settings must stay on loopback.
    System.setProperty("aws.endpointUrlSts", endpoint.toString());
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  @AfterEach
  void stop() {
    System.clearProperty("aws.endpointUrlSts");
    server.stop(0);
  }

  @Test
  void theVariablesOfAServiceAccountAreEnoughAndCredentialsAreReused() throws IOException {
    try (ObjectStore store = open(UNSET)) {
      assertThat(exchanges).isEmpty();
      assertThat(credentials(store)).contains("Credential=id-1/", "session-1");
      assertThat(credentials(store)).contains("session-1");
    }
    assertThat(exchanges)
        .singleElement()
        .asString()
        .contains(
            "Action=AssumeRoleWithWebIdentity",
            "RoleArn=" + ROLE,
            "RoleSessionName=funes",
            "WebIdentityToken=hunter2");
  }

  @Test
  void anAccessKeyVariableWinsOverOtherVariablesButNotOverSettings() throws IOException {
    environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "static", "AWS_SECRET_ACCESS_KEY", "secret"));
    try (ObjectStore byVariables = open(UNSET);
        ObjectStore bySettings = open(new WebIdentity(ROLE + "-other", token, endpoint))) {
      assertThat(credentials(byVariables)).contains("Credential=static/");
      assertThat(credentials(bySettings)).contains("Credential=id-1/");
    }
    assertThat(exchanges).singleElement().asString().contains(ROLE + "-other");
  }

  @Test
  void credentialsThatExpireAreRenewedWithTheRotatedToken() throws IOException {
    lifetime = DUE_FOR_RENEWAL;
    try (ObjectStore store = open(UNSET)) {
      assertThat(credentials(store)).contains("session-1");
      Files.writeString(token, "\uFEFFrotated\r\n");

      assertThat(credentials(store)).contains("session-2");
      assertThat(exchanges.getLast()).endsWith("WebIdentityToken=rotated");
    }
  }

  @Test
  void validCredentialsOutlastAnOutageOfSts() throws IOException {
    lifetime = DUE_FOR_RENEWAL;
    try (ObjectStore store = open(UNSET)) {
      assertThat(credentials(store)).contains("session-1");
      stsStatus = 500;

      assertThat(credentials(store)).contains("session-1");
      assertThat(exchanges).hasSizeGreaterThan(1);
    }
  }

  @Test
  void aRejectionIsReportedWithoutTheTokenAndIsNotFinal() throws IOException {
    stsStatus = 400;
    try (ObjectStore store = open(UNSET)) {
      assertFails(store, "STS responded with HTTP 400 InvalidIdentityToken");

      stsStatus = 200;
      // The SDK repeats a rejection for up to five seconds, without asking STS.
      await()
          .atMost(Duration.ofSeconds(30))
          .ignoreException(StoreException.class)
          .until(() -> credentials(store).contains("session-"));
    }
  }

  @Test
  void aMistakeIsNamedAndSendsNothing() throws IOException {
    for (String content : List.of("", "token: hunter2", "a".repeat(20_001))) {
      Files.writeString(token, content);
      assertFails(token + " must hold only the token");
    }
    Files.delete(token);
    assertFails(token + ": no such file");
    environment.put("AWS_ROLE_ARN", "funes");
    assertFails("AWS_ROLE_ARN must be an ARN");
    environment.remove("AWS_ROLE_ARN");
    assertFails("set AWS_ROLE_ARN or role-arn");
    environment.remove("AWS_ENDPOINT_URL_STS");
    assertFails("set AWS_ENDPOINT_URL_STS or sts-endpoint");
    assertThat(exchanges).isEmpty();
  }

  private void assertFails(String message) {
    try (ObjectStore store = open(UNSET)) {
      assertFails(store, message);
    }
  }

  private static void assertFails(ObjectStore store, String message) {
    assertThatThrownBy(() -> store.get("a"))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(message)
        .rootCause()
        .hasMessageNotContaining("hunter2");
  }

  private ObjectStore open(WebIdentity identity) {
    return new S3Store(
        new StoreSettings.S3(
            "funes", "", endpoint, "us-east-1", true, null, null, 60_000, identity),
        environment::get);
  }

  private static String credentials(ObjectStore store) throws IOException {
    return new String(store.get("a"), UTF_8);
  }

  private static void echoCredentials(HttpExchange exchange) throws IOException {
    var headers = exchange.getRequestHeaders();
    respond(
        exchange,
        200,
        headers.getFirst("Authorization") + " " + headers.getFirst("X-Amz-Security-Token"));
  }

  private void assumeRole(HttpExchange exchange) throws IOException {
    exchanges.add(
        URLDecoder.decode(new String(exchange.getRequestBody().readAllBytes(), UTF_8), UTF_8));
    String granted =
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>id-%1$d</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
          <SessionToken>session-%1$d</SessionToken><Expiration>%2$s</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """
            .formatted(exchanges.size(), Instant.now().plus(lifetime));
    String refused =
        "<ErrorResponse><Error><Code>%s</Code><Message>hunter2</Message></Error></ErrorResponse>"
            .formatted(stsStatus == 400 ? "InvalidIdentityToken" : "InternalFailure");
    respond(exchange, stsStatus, stsStatus == 200 ? granted : refused);
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
