package dev.funes.broker.cluster;

import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.Node;
import dev.funes.security.tls.NodeTls;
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
  private final @Nullable NodeTls tls;
  private final @Nullable String exposedHost;

  /**
   * Creates the status of a node.
   *
   * @param tls null if the node has no security
   * @param exposedHost an address beyond loopback on which the node listens; null if there is none
   */
  public SecurityStatus(NodeId node, @Nullable NodeTls tls, @Nullable String exposedHost) {
    this.node = node;
    this.tls = tls;
    this.exposedHost = exposedHost;
  }

  /** Returns what an operator should act on, one line each. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (tls == null) {
      if (exposedHost != null) {
        warnings.add(
            "node %s listens on %s without security, so anyone who reaches it can read and delete all data; see 'funes security init --help'"
                .formatted(node, exposedHost));
      }
      return warnings;
    }
    if (tls.mode().acceptsPlaintext()) {
      warnings.add(
          "node %s has tls-mode %s, so plaintext clients have full access; finish the migration to 'required'"
              .formatted(node, mode(tls)));
    }
    Instant expiry = tls.expiresAt();
    Duration left = Duration.between(Instant.now(), expiry);
    if (left.compareTo(EXPIRY_NOTICE) < 0) {
      warnings.add(
          "the certificate of node %s %s at %s; renew it"
              .formatted(node, left.isNegative() ? "expired" : "expires", expiry));
    }
    return warnings;
  }

  void describe(Node.Builder described) {
    described.setTlsMode(tls == null ? "off" : mode(tls)).addAllWarnings(warnings());
    if (tls != null) {
      described.setCertificateExpiryMillis(tls.expiresAt().toEpochMilli());
    }
  }

  private static String mode(NodeTls tls) {
    return tls.mode().name().toLowerCase(Locale.ROOT);
  }
}
