package dev.funes.broker.metrics;

import dev.funes.broker.NodeSecurity;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.token.TokenVerifier;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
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
    List<TokenVerifier> issuers = security.issuers().all();
    Gauge.builder("token.keys", () -> issuers.stream().mapToInt(TokenVerifier::keyCount).sum())
        .description("Keys that can verify tokens")
        .register(registry);
    Gauge.builder(
            "token.keys.failing",
            () -> issuers.stream().mapToInt(SecurityMeters::failing).max().orElse(0))
        .description("1 while the node cannot read a JWKS file or URL")
        .register(registry);
    issuers.forEach(issuer -> register(registry, issuer));
  }

  private static void register(MeterRegistry registry, TokenVerifier issuer) {
    String name = issuer.settings().name();
    Gauge.builder("token.issuer.keys", issuer::keyCount)
        .description("Keys that can verify the tokens of an issuer")
        .tag("issuer", name)
        .register(registry);
    Gauge.builder("token.issuer.failing", () -> failing(issuer))
        .description("1 while the node cannot read the JWKS file or URL of an issuer")
        .tag("issuer", name)
        .register(registry);
    logins(registry, name, "accepted", issuer.logins().accepted());
    logins(registry, name, "rejected", issuer.logins().rejected());
  }

  private static void logins(
      MeterRegistry registry, String issuer, String result, LongAdder count) {
    FunctionCounter.builder("token.issuer.logins", count, LongAdder::sum)
        .description("Logins with a token of an issuer")
        .tags("issuer", issuer, "result", result)
        .register(registry);
  }

  private static int failing(TokenVerifier issuer) {
    return issuer.keyProblem().isPresent() ? 1 : 0;
  }

  private static void expiry(MeterRegistry registry, String certificate, Supplier<Instant> end) {
    Gauge.builder("certificate.expiry.timestamp.seconds", () -> end.get().getEpochSecond())
        .description("When the certificate expires, in seconds since the epoch")
        .tag("certificate", certificate)
        .register(registry);
  }
}
