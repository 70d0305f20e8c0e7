package dev.funes.server.grpc;

import static dev.funes.server.grpc.TestTokens.inSeconds;
import static dev.funes.server.grpc.TestTokens.sign;
import static dev.funes.server.grpc.TestTokens.validClaims;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.PlainJWT;
import dev.funes.identity.IdentityText;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.security.TokenSettings;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.token.IssuerSettings;
import dev.funes.server.SecurityConfig;
import dev.funes.server.StartException;
import dev.funes.server.grpc.transport.RpcAccess;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Every RPC that a secure node serves is closed to callers without the right identity. */
@SuppressWarnings("NullAway.Init") // connect() sets the fields
@Tag("slow")
final class AuthenticationTest {
  private static final ECKey KEY = TestTokens.newKey("first");
  private static final TokenSettings TOKENS = TestTokens.accepting(KEY);

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withTokens(TOKENS);

  private static final Duration WAIT_MAX = Duration.ofMinutes(1);
  private static final String WRONG_PASSWORD = "the user name or password is wrong";
  private static final ServedRpc LIST_TOPICS =
      new ServedRpc("funes.v1.TopicService/ListTopics", Map.of());
  private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

  @TempDir static Path files;
  private static CertificateAuthority authority;
  private static ManagedChannel admin;
  private static List<ServedRpc> served;
  private ManagedChannel noCertificate;

  @BeforeAll
  static void connect() throws Exception {
    authority =
        CertificateAuthority.read(CLUSTER.caFile(), CLUSTER.caFile().resolveSibling("ca.key"));
    admin = channel(authority.issueUser("admin", tomorrow()));
    served = ServedRpc.listOf(admin);
  }

  /** Not shared, because the node closes a connection that has not authenticated for 30 s. */
  @BeforeEach
  void connectWithoutACertificate() throws IOException {
    noCertificate = channel(TlsChannelCredentials.newBuilder());
  }

  @AfterAll
  static void disconnect() {
    CHANNELS.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void exactlyTheServedRpcsAreDeclaredAndOnlyHealthChecksAndTheLoginAreOpen() {
    assertThat(served)
        .map(ServedRpc::name)
        .containsExactlyInAnyOrderElementsOf(RpcAccess.DECLARED.keySet());
    assertThat(call(rpc -> access(rpc) == RpcAccess.ANYONE, noCertificate, new Metadata()))
        .containsOnlyKeys(
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch",
            "funes.v1.LoginService/DescribeLogin")
        .allSatisfy((_, status) -> assertThat(status.getCode()).isEqualTo(Code.OK));
  }

  @Test
  void missingOrMalformedCredentialsAreRejected() {
    assertUnauthenticated(noCertificate, new Metadata(), "requires a password, a token or a");
    assertUnauthenticated(noCertificate, header("funes-from-node", "1"), "requires a password");
    assertUnauthenticated(admin, header("authorization", "Digest x"), "Basic or Bearer");
    assertUnauthenticated(admin, header("authorization", "Basic !"), "USER:PASSWORD in Base64");
  }

  @Test
  void theNodeOfAnotherClusterIsRejected() throws IOException {
    var node = channel(authority.issueNode("another", 1, List.of("localhost"), tomorrow()));

    assertUnauthenticated(node, header("funes-from-node", "1"), "the certificate is rejected");
  }

  @Test
  void anExpiredOrForeignCertificateFailsTheHandshake() throws IOException {
    for (CertifiedKey certificate :
        List.of(
            authority.issueUser("admin", Instant.now().minusSeconds(60)),
            CertificateAuthority.create(tomorrow()).issueUser("admin", tomorrow()),
            CertificateAuthority.create(tomorrow())
                .issueNode(clusterName(), 1, List.of("localhost"), tomorrow()))) {
      // Even the health checks fail. The status depends on when the client sees the TLS alert.
      assertThat(call(_ -> true, channel(certificate), new Metadata()))
          .allSatisfy((rpc, status) ->
              assertThat(status.getCode())
                  .as(rpc)
                  .isIn(Code.UNAVAILABLE, Code.UNKNOWN, Code.INTERNAL));
    }
  }

  @Test
  void invalidTokensAreRejectedWithTheReason() throws Exception {
    ECKey other = TestTokens.newKey("first");
    String valid = sign(KEY, validClaims());
    String altered =
        valid.replace(
            valid.split("\\.", 3)[1], sign(KEY, validClaims().jwtID("x")).split("\\.", 3)[1]);
    var embedded = new JWSHeader.Builder(JWSAlgorithm.ES256).jwk(other.toPublicJWK());
    var hmac = new MACSigner(KEY.toECPublicKey().getEncoded());
    String unknownKey = "is not signed by a known key";
    Map<String, String> reasons =
        Map.ofEntries(
            Map.entry(new PlainJWT(validClaims().build()).serialize(), "is not a signed JWT"),
            Map.entry(
                sign(hmac, new JWSHeader.Builder(JWSAlgorithm.HS256), validClaims()),
                "an algorithm that is not accepted"),
            Map.entry(sign(KEY, validClaims().audience("other")), "another audience"),
            Map.entry(sign(KEY, validClaims().issuer(null)), "another issuer"),
            Map.entry(sign(KEY, validClaims().expirationTime(inSeconds(-1))), "expired at"),
            Map.entry(sign(KEY, validClaims().expirationTime(null)), "has no expiry"),
            Map.entry(sign(KEY, validClaims().notBeforeTime(inSeconds(3_000))), "not valid before"),
            Map.entry(sign(KEY, validClaims().subject("anonymous")), "are reserved"),
            Map.entry(sign(KEY, validClaims().jwtID("x".repeat(9_500))), "has more than 12288"),
            Map.entry(sign(new ECKey.Builder(KEY).keyID("x").build(), validClaims()), unknownKey),
            Map.entry(sign(other, validClaims()), unknownKey),
            Map.entry(sign(new ECDSASigner(other), embedded, validClaims()), unknownKey),
            Map.entry(altered, unknownKey));

    // A token wins over the valid certificate of the connection.
    reasons.forEach((token, reason) -> assertUnauthenticated(admin, bearer(token), reason));
    assertThat(listTopics(noCertificate, bearer(valid)).getCode()).isEqualTo(Code.OK);
  }

  @Test
  void aNewKeyWorksAtOnceAndARemovedKeyEndsItsTokens() throws Exception {
    ECKey second = TestTokens.newKey("second");
    Metadata token = bearer(sign(second, validClaims()));
    assertThat(listTopics(noCertificate, token).getCode()).isEqualTo(Code.UNAUTHENTICATED);

    TestTokens.publish(TOKENS.keys(), KEY, second);
    assertThat(listTopics(noCertificate, token).getCode()).isEqualTo(Code.OK);

    TestTokens.publish(TOKENS.keys(), KEY);
    await()
        .atMost(WAIT_MAX)
        .until(() -> listTopics(noCertificate, token).getCode() == Code.UNAUTHENTICATED);
  }

  @Test
  void aPasswordWorksUntilItChangesAndAnUnknownUserLooksTheSame() {
    setPassword("zoë", "first: pässword");
    assertThat(listTopics(noCertificate, basic("zoë:first: pässword")).getCode())
        .isEqualTo(Code.OK);

    setPassword("zoë", "second password");

    assertUnauthenticated(noCertificate, basic("zoë:first: pässword"), WRONG_PASSWORD);
    assertThat(List.of("zoë:wrong", "zoë:", "nobody:second password", ":"))
        .map(credentials -> LIST_TOPICS.call(noCertificate, basic(credentials)))
        .allSatisfy(status -> assertThat(status.join().getDescription()).isEqualTo(WRONG_PASSWORD));
    assertThat(listTopics(noCertificate, basic("zoë:second password")).getCode())
        .isEqualTo(Code.OK);
  }

  @Test
  void aConnectionsPasswordIsVerifiedOnceAndAuditedWithoutTheSecret() throws IOException {
    setPassword("once", "planted-secret");
    for (int i = 0; i < 5; i++) {
      assertThat(listTopics(noCertificate, basic("once:planted-secret")).isOk()).isTrue();
    }
    assertThat(listTopics(noCertificate, basic("last:planted-secret")).isOk()).isFalse();

    Path log = CLUSTER.node(1).config().data().resolve("audit/audit.log");
    await().atMost(WAIT_MAX).until(() -> Files.readString(log).contains("\"last\""));
    assertThat(Files.readAllLines(log))
        .noneMatch(line -> line.contains("planted-secret"))
        .filteredOn(line -> line.contains("\"once\"") && line.contains("Basic"))
        .hasSize(1);
  }

  @Test
  void notEvenASuperUserCanActAsANode() {
    Metadata principal = new Metadata();
    principal.put(
        Metadata.Key.of("funes-principal-bin", Metadata.BINARY_BYTE_MARSHALLER),
        "NODE 0 0 node-1".getBytes(UTF_8));
    for (Metadata headers :
        List.of(header("funes-from-node", "1"), header("funes-relayed-for", "::1"), principal)) {
      assertNodesOnly(call(rpc -> access(rpc) != RpcAccess.ANYONE, admin, headers));
    }
    assertNodesOnly(call(rpc -> access(rpc) == RpcAccess.NODES, admin, new Metadata()));
    for (String flag : List.of("forwarded", "lead_only")) {
      assertNodesOnly(call(rpc -> rpc.fields().containsKey(flag), admin, new Metadata(), flag));
    }
  }

  @Test
  void aMemberCannotNameAnotherHost() throws InterruptedException {
    try (RawMember member = RawMember.open(admin)) {
      member.send(RawMember.group("group", "topic").setForwardedHost("192.0.2.1"));

      assertThat(Objects.requireNonNull(member.end()).getMessage())
          .isEqualTo("only a node of this cluster may set the field forwarded_host");
    }
  }

  @Test
  void anUnusableKeyFileStopsTheStart() throws IOException {
    SecurityConfig running = Objects.requireNonNull(CLUSTER.node(1).config().security());
    Path file = Files.writeString(files.resolve("keys.json"), "not JSON");
    var tokens = new TokenSettings(file, TOKENS.algorithms(), "funes", "tests", "sub");
    var config =
        new SecurityConfig(
            running.tls(),
            running.superUsers(),
            running.auditLog(),
            List.of(IssuerSettings.of(tokens)));

    assertThatThrownBy(config::load)
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith("node 1: " + file + " is not a JSON Web Key Set");
  }

  @Test
  void aNodesCertificateOpensTheRpcsOfNodes() throws IOException {
    var node = channel(authority.issueNode(clusterName(), 2, List.of("localhost"), tomorrow()));

    Metadata headers = header("funes-from-node", "1");
    assertRejected(
        call(rpc -> rpc.name().endsWith("/DiskState"), node, headers),
        Code.UNAVAILABLE,
        "does not say which cluster");

    headers.merge(header(IdentityText.HEADER, "none"));
    assertThat(call(rpc -> access(rpc) == RpcAccess.NODES, node, headers))
        .hasEntrySatisfying(
            "funes.v1.DiskService/DiskState", status -> assertThat(status.isOk()).isTrue())
        .allSatisfy((rpc, status) ->
            assertThat(status.getCode())
                .as(rpc)
                .isNotIn(Code.PERMISSION_DENIED, Code.UNAUTHENTICATED));
  }

  private static void assertNodesOnly(Map<String, Status> results) {
    assertRejected(results, Code.PERMISSION_DENIED, "only a node of this cluster may");
  }

  private static void assertUnauthenticated(ManagedChannel to, Metadata headers, String reason) {
    var results = call(rpc -> access(rpc) != RpcAccess.ANYONE, to, headers);
    assertRejected(results, Code.UNAUTHENTICATED, reason);
  }

  private static void assertRejected(Map<String, Status> results, Code code, String reason) {
    assertThat(results)
        .isNotEmpty()
        .allSatisfy((rpc, status) -> {
          assertThat(status.getCode()).as("%s: %s", rpc, status).isEqualTo(code);
          assertThat(status.getDescription()).as(rpc).contains(reason);
        });
  }

  private static Map<String, Status> call(
      Predicate<ServedRpc> which, ManagedChannel channel, Metadata headers, String... flags) {
    Map<String, CompletableFuture<Status>> calls =
        served.stream()
            .filter(which)
            .collect(Collectors.toMap(ServedRpc::name, rpc -> rpc.call(channel, headers, flags)));
    return calls.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, call -> call.getValue().join()));
  }

  private static RpcAccess access(ServedRpc rpc) {
    return RpcAccess.DECLARED.getOrDefault(rpc.name(), RpcAccess.CLIENTS);
  }

  private static Status listTopics(ManagedChannel channel, Metadata headers) {
    return LIST_TOPICS.call(channel, headers).join();
  }

  private static void setPassword(String user, String password) {
    var request = AlterUserRequest.newBuilder().setName(user).setPassword(password).build();
    var _ = SecurityServiceGrpc.newBlockingStub(admin).alterUser(request);
  }

  private static Metadata basic(String credentials) {
    return header(
        "authorization",
        "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
  }

  private static Metadata bearer(String token) {
    return header("authorization", "Bearer " + token);
  }

  private static Metadata header(String name, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return headers;
  }

  private static Instant tomorrow() {
    return Instant.now().plus(Duration.ofDays(1));
  }

  private static String clusterName() {
    return CLUSTER.node(1).config().placement().clusterId();
  }

  private static ManagedChannel channel(CertifiedKey identity) throws IOException {
    Path certificate = files.resolve(CHANNELS.size() + ".pem");
    Path key = files.resolve(CHANNELS.size() + ".key");
    identity.write(certificate, key);
    return channel(
        TlsChannelCredentials.newBuilder().keyManager(certificate.toFile(), key.toFile()));
  }

  private static ManagedChannel channel(TlsChannelCredentials.Builder tls) throws IOException {
    var credentials = tls.trustManager(CLUSTER.caFile().toFile()).build();
    CHANNELS.add(Grpc.newChannelBuilder(CLUSTER.address(1), credentials).build());
    return CHANNELS.getLast();
  }
}
