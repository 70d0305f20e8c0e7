package dev.funes.broker.cluster;

import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.Node;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.token.TokenVerifier;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reports a node's TLS state and security warnings, which do not affect the cluster's health. */
public final class SecurityStatus {
  /** How long before a certificate expires the node warns. */
  public static final Duration EXPIRY_NOTICE = Duration.ofDays(30);

  private final NodeId node;
  private final @Nullable NodeSecurity security;
  private final @Nullable String exposedHost;

  /**
   * Creates the status of a node.
   *
   * @param security null if the node has no security
   * @param exposedHost an address beyond loopback on which the node listens; null if there is none
   */
  public SecurityStatus(
      NodeId node, @Nullable NodeSecurity security, @Nullable String exposedHost) {
    this.node = node;
    this.security = security;
    this.exposedHost = exposedHost;
  }

  /** Returns what an operator should act on, one line each. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (security == null) {
      if (exposedHost != null) {
        warnings.add(
            "node %s listens on %s without security, so anyone who reaches it can read and delete all data; see 'funes security init --help'"
                .formatted(node, exposedHost));
      }
      return warnings;
    }
    NodeTls tls = security.tls();
    if (tls.mode().acceptsPlaintext()) {
      warnings.add(
          "node %s has tls-mode %s, so plaintext clients have full access; finish the migration to 'required'"
              .formatted(node, mode(tls)));
    }
    warnings.addAll(tls.warnings(EXPIRY_NOTICE));
    for (TokenVerifier issuer : security.issuers().all()) {
      issuer
          .keyProblem()
          .map(problem ->
              "node %s cannot refresh its token keys: %s (issuer %s)"
                  .formatted(node, problem, issuer.settings().name()))
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  /** Whether the node can serve no new client, because of its certificate. */
  public boolean rejectsAllClients() {
    return security != null
        && !security.tls().mode().acceptsPlaintext()
        && security.tls().isExpiredForClients();
  }

  void describe(Node.Builder described) {
    described
        .setTlsMode(security == null ? "off" : mode(security.tls()))
        .addAllWarnings(warnings());
    if (security != null) {
      Instant own = security.tls().expiresAt();
      Instant first = security.tls().serverExpiresAt().filter(own::isAfter).orElse(own);
      described.setCertificateExpiryMillis(first.toEpochMilli());
    }
  }

  private static String mode(NodeTls tls) {
    return tls.mode().name().toLowerCase(Locale.ROOT);
  }
}
