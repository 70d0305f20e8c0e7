package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.tls.TlsSettings;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class CertificateExpiryTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  @Test
  void aNodeIsNotReadyFromTheExpiryOfItsCertificateUntilTheRenewal() throws IOException {
    ConditionFactory soon = await().atMost(Duration.ofMinutes(1));
    renew(Duration.ofSeconds(5));
    soon.untilAsserted(
        () -> assertThat(reasons()).containsExactly("the node's certificate has expired"));
    renew(Duration.ofDays(1));
    soon.untilAsserted(() -> assertThat(reasons()).isEmpty());
  }

  private static List<String> reasons() {
    return CLUSTER.node(1).broker().metrics().readiness().join().reasons();
  }

  private static void renew(Duration validity) throws IOException {
    TlsSettings tls = CLUSTER.node(1).config().security().tls();
    CertificateAuthority.read(tls.ca(), tls.ca().resolveSibling("ca.key"))
        .issueNode(tls.cluster(), 1, List.of("127.0.0.1"), Instant.now().plus(validity))
        .write(tls.certificate(), tls.key());
    CLUSTER.node(1).broker().nodeSecurity().orElseThrow().tls().reloadIfChanged();
  }
}
