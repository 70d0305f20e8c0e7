package dev.funes.broker.metrics;

import dev.funes.broker.NodeSecurity;
import dev.funes.security.tls.NodeTls;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.function.Supplier;

/** The meters of a node's certificates and token keys. Their values follow a reload. */
public final class SecurityMeters {
  private SecurityMeters() {}

  public static void register(MeterRegistry registry, NodeSecurity security) {
    NodeTls tls = security.tls();
    expiry(registry, "node", tls::expiresAt);
    if (tls.serverExpiresAt().isPresent()) {
      expiry(registry, "server", () -> tls.serverExpiresAt().orElseThrow());
    }
    Gauge.builder("token.keys", security::tokenKeyCount)
        .description("Keys that can verify tokens")
        .register(registry);
    Gauge.builder("token.keys.failing", () -> security.tokenKeyProblem().isPresent() ? 1 : 0)
        .description("1 while the node cannot read its JWKS file or URL")
        .register(registry);
  }

  private static void expiry(MeterRegistry registry, String certificate, Supplier<Instant> end) {
    Gauge.builder("certificate.expiry.timestamp.seconds", () -> end.get().getEpochSecond())
        .description("When the certificate expires, in seconds since the epoch")
        .tag("certificate", certificate)
        .register(registry);
  }
}
