package dev.funes.server.time;

import static dev.funes.server.time.ClockedNodes.eventually;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.FunesException;
import dev.funes.security.Principal;
import dev.funes.server.NodeInternals;
import dev.funes.server.grpc.TestTokens;
import dev.funes.server.security.SecureNodes;
import dev.funes.time.ClusterClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test has credentials that end before the time of the cluster, and ones that end after. */
@Tag("cluster")
class ExpiredCredentialsClusterTest {
  private static final ECKey KEY = TestTokens.newKey("key");
  private static final Duration MONTH = ofDays(30);

  @TempDir Path directory;
  private ClockedNodes cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void whatExpiredDuringADowntimeIsRejectedDuringTheHold() throws Exception {
    start(1);
    cluster.stop(1);
    cluster.setError(1, MONTH);
    cluster.start(1);
    SecureNodes.awaitHealthy(cluster.client);

    assertThat(cluster.gauge(1, "clock.hold.seconds")).isPositive();
    assertAcceptsOnlyWhatLasts(1, 29, 31);
  }

  @Test
  void whatExpiredDuringASleepIsRejectedAtOnce() throws Exception {
    start(3);

    cluster.setAllErrors(MONTH);

    assertAcceptsOnlyWhatLasts(1, 29, 31);
    assertThat(cluster.gauge(1, "clock.hold.seconds")).isPositive();
  }

  @Test
  void oneWrongClockLocksNobodyOutAndLetsNobodyIn() throws Exception {
    start(3);

    for (Duration error : List.of(MONTH, MONTH.negated())) {
      cluster.setError(1, error);
      assertAcceptsOnlyWhatLasts(1, -1, 1);
    }
  }

  @Test
  void aClusterRecoversFromAJumpBeyondTheEndOfItsCertificates() throws Exception {
    start(3);
    cluster.setAllErrors(ofDays(730));
    eventually().until(() -> cluster.gauge(1, "clock.hold.seconds") > 0);
    assertThatThrownBy(() -> verifyPeer(1, 300)).isInstanceOf(CertificateException.class);

    cluster.setAllErrors(ZERO);

    eventually().until(() -> cluster.gauge(1, "clock.hold.seconds") == 0);
    assertAcceptsOnlyWhatLasts(1, -1, 1);
  }

  private void start(int nodes) throws IOException {
    Files.writeString(directory.resolve("keys.json"), new JWKSet(KEY).toString());
    cluster =
        new ClockedNodes(
            directory,
            nodes,
            ClusterClock.HOLD,
            "issuers: [{name: tests, issuer: tests, audience: funes, jwks: keys.json, algorithms: [ES256],"
                + " prefix: none, allow-local-users: true, allow-super-users: true}]");
  }

  private void assertAcceptsOnlyWhatLasts(int node, int endedDays, int lastingDays)
      throws Exception {
    assertThatThrownBy(() -> describe(withToken(node, endedDays)))
        .isInstanceOf(FunesException.class)
        .hasMessageContaining("the token expired");
    describe(withToken(node, lastingDays));
    assertThatThrownBy(() -> describe(withCertificate(node, endedDays)))
        .isInstanceOf(FunesException.class);
    describe(withCertificate(node, lastingDays));

    assertThat(endsConnection(node, endedDays)).isTrue();
    assertThat(endsConnection(node, lastingDays)).isFalse();
    assertThatThrownBy(() -> verifyPeer(node, endedDays)).isInstanceOf(CertificateException.class);
    verifyPeer(node, lastingDays);
  }

  private ClientConfig withToken(int node, int days) throws JOSEException {
    Date end = Date.from(SecureNodes.inDays(days));
    String token = TestTokens.sign(KEY, TestTokens.validClaims().expirationTime(end));
    return cluster.files.tls(node).token(() -> token).build();
  }

  private ClientConfig withCertificate(int node, int days) throws IOException {
    Path certificate = directory.resolve("user" + days + ".pem");
    Path key = directory.resolve("user" + days + ".key");
    cluster.files.authority().issueUser("admin", SecureNodes.inDays(days)).write(certificate, key);
    return cluster.files.tls(node).certificate(certificate, key).build();
  }

  private static void describe(ClientConfig config) {
    try (Admin admin = Admin.open(config)) {
      assertThat(admin.clusterTime()).isNotNull();
    }
  }

  private boolean endsConnection(int node, int days) {
    long end = SecureNodes.inDays(days).toEpochMilli();
    return NodeInternals.broker(cluster.node(node))
        .authenticator()
        .isRevoked(new Principal("admin", Principal.Kind.CERTIFICATE, end, 0));
  }

  private void verifyPeer(int node, int days) throws CertificateException {
    var peer =
        cluster
            .files
            .authority()
            .issueNode("test", 2, List.of("127.0.0.1"), SecureNodes.inDays(days));
    var tls = NodeInternals.broker(cluster.node(node)).nodeSecurity().orElseThrow().tls();
    ((X509TrustManager) tls.nodeTrustManager())
        .checkClientTrusted(new X509Certificate[] {peer.certificate()}, "UNKNOWN");
  }
}
