package dev.funes.server.grpc;

import static dev.funes.server.grpc.TestTokens.sign;
import static dev.funes.server.grpc.TestTokens.validClaims;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.sun.net.httpserver.HttpServer;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Finding;
import dev.funes.client.Severity;
import dev.funes.server.HostCheck;
import dev.funes.server.NodeConfig;
import dev.funes.server.security.SecureNodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that had passwords and {@code security.tokens} before it got a list of issuers. */
@Tag("cluster")
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class SeveralIssuersTest {
  private static final ECKey OLD_KEY = TestTokens.newKey("k");
  private static final ECKey STAFF_KEY = TestTokens.newKey("k");
  private static final String PASSWORD = "a long password";
  private static final String RESERVED = "belong to the tokens of issuer staff";
  private static final ExecutorService PROVIDER_THREADS = Executors.newCachedThreadPool();

  @TempDir static Path directory;
  private static HttpServer provider;
  private static SecureNodes nodes;
  private static NodeConfig config;
  private static Admin admin;

  @BeforeAll
  static void start() throws IOException {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.setExecutor(PROVIDER_THREADS);
    provider.createContext("/silent", _ -> {});
    provider.createContext(
        "/staff",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new JWKSet(STAFF_KEY).toString().getBytes(UTF_8));
          }
        });
    provider.start();
    nodes = new SecureNodes(directory, 1);
    TestTokens.publish(nodes.file("old.json"), OLD_KEY);
    String tokens = "tokens: {jwks: old.json, audience: funes}";
    nodes.start(nodes.config(1, 1, SecureNodes.security(tokens)));
    SecureNodes.awaitHealthy(nodes.admin());
    try (Admin before = Admin.open(nodes.admin())) {
      before.security().createUser("staff:bob", PASSWORD);
    }

    String issuers =
        """
        issuers:
            - {name: silent, issuer: silent, jwks: 'URL/silent', audience: funes}
            - {name: staff, issuer: staff, jwks: 'URL/staff', audience: funes, principal-claim: email}\
        """
            .replace("URL", "http://127.0.0.1:" + provider.getAddress().getPort());
    config = nodes.config(1, 1, SecureNodes.security(tokens, issuers));
    nodes.start(config);
    SecureNodes.awaitHealthy(nodes.admin());
    admin = Admin.open(nodes.admin());
  }

  @AfterAll
  static void stop() {
    admin.close();
    nodes.close();
    provider.stop(0);
    PROVIDER_THREADS.shutdownNow();
  }

  @Test
  void onlyTheFormerIssuerCanNameTheSuperUser() throws Exception {
    listUsers(withToken(OLD_KEY, "any", "admin"));

    assertDenied(withToken(STAFF_KEY, "staff", "admin"), "staff:admin");
    assertDenied(withToken(OLD_KEY, "any", "staff:admin"), "the prefix of another issuer");
    assertDenied(withToken(STAFF_KEY, "any", "admin"), "known key; its issuer is 'any'");
  }

  @Test
  void aProviderThatDoesNotRespondAffectsNoOther() throws Exception {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(checks("security"))
                    .singleElement()
                    .extracting(Finding::text)
                    .asString()
                    .contains("did not respond", "(issuer silent)"));

    assertDenied(withToken(STAFF_KEY, "staff", "ann"), "staff:ann");
    assertThat(admin.describeCluster().problems()).isEmpty();
    try (var files = Files.list(config.data())) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(name -> name.startsWith("jwks-"))
          .singleElement()
          .asString()
          .startsWith("jwks-staff-");
    }
  }

  @Test
  void aTokenCannotNameAUserWhoAlreadyHadAPassword() throws Exception {
    assertDenied(withToken(STAFF_KEY, "staff", "bob"), "requires allow-local-users");

    admin.security().setPassword("staff:bob", PASSWORD + " again");
  }

  @Test
  void noLocalCredentialIsCreatedOrAcceptedUnderAPrefix() throws Exception {
    nodes
        .authority()
        .issueUser("staff:eve", SecureNodes.inDays(1))
        .write(nodes.file("eve.pem"), nodes.file("eve.key"));

    assertThatThrownBy(() -> admin.security().createUser("staff:eve", PASSWORD))
        .hasMessageContaining(RESERVED);
    assertThatThrownBy(() -> admin.security().createAccessKey("staff:eve"))
        .hasMessageContaining(RESERVED);
    assertDenied(
        nodes.tls().certificate(nodes.file("eve.pem"), nodes.file("eve.key")).build(), RESERVED);
  }

  @Test
  void doctorWarnsOfRiskySettings() {
    List<String> risks =
        List.of(
            "'security.tokens' has no prefix",
            "'security.tokens' has no 'issuer'",
            "Issuer staff takes user names from the claim email");
    List<Finding> checks = checks("tokens");

    assertThat(checks).hasSize(4).allMatch(check -> check.severity() == Severity.WARNING);
    assertThat(checks.subList(0, 3))
        .zipSatisfy(risks, (check, risk) -> assertThat(check.text()).startsWith(risk));
    assertThat(checks.getLast().text()).endsWith("such as staff:bob.");
    assertThat(HostCheck.run(config))
        .filteredOn(check -> check.getCode().equals("tokens"))
        .zipSatisfy(risks, (check, risk) -> assertThat(check.getText()).startsWith(risk));
  }

  private static List<Finding> checks(String code) {
    return admin.diagnostics().checkNodes().getFirst().checks().stream()
        .filter(check -> check.code().equals(code))
        .toList();
  }

  private static ClientConfig withToken(ECKey key, String issuer, String user)
      throws JOSEException {
    String token = sign(key, validClaims().issuer(issuer).subject(user).claim("email", user));
    return nodes.tls().token(() -> token).build();
  }

  private static void assertDenied(ClientConfig client, String reason) {
    assertThatThrownBy(() -> listUsers(client)).hasMessageContaining(reason);
  }

  private static void listUsers(ClientConfig client) {
    try (Admin other = Admin.open(client)) {
      assertThat(other.security().listUsers()).isNotNull();
    }
  }
}
