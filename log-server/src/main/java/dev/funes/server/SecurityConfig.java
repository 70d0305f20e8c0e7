package dev.funes.server;

import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.NodeId;
import dev.funes.security.TokenSettings;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.tls.TlsFileException;
import dev.funes.security.tls.TlsSettings;
import dev.funes.security.token.JwksUrl;
import dev.funes.security.token.TokenVerifier;
import dev.funes.time.ClusterTime;
import dev.funes.time.HostClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code security} section of the configuration file, as read for one node. The files that it
 * names need not exist until {@link #load} is called.
 *
 * @param superUsers the principals to which no access rule applies
 * @param tokens null if the node accepts no tokens
 * @param jwksUrl null if the operator provides the file of token keys
 * @param audienceClaim the claim of a token that holds its audience
 */
public record SecurityConfig(
    TlsSettings tls,
    Set<String> superUsers,
    @Nullable TokenSettings tokens,
    Path auditLog,
    @Nullable JwksUrl jwksUrl,
    String audienceClaim) {

  /** The default audit log, relative to the data directory. */
  static final String AUDIT_LOG_DEFAULT = "audit/audit.log";

  public SecurityConfig {
    superUsers = Set.copyOf(superUsers);
  }

  /** Creates a configuration without a JWKS URL. */
  public SecurityConfig(
      TlsSettings tls, Set<String> superUsers, @Nullable TokenSettings tokens, Path auditLog) {
    this(tls, superUsers, tokens, auditLog, null, TokenVerifier.AUDIENCE_CLAIM_DEFAULT);
  }

  /** Downloads the token keys, if they have a URL, and returns why they cannot be used. */
  public Optional<String> probeJwksUrl() {
    return tokens == null || jwksUrl == null
        ? Optional.empty()
        : TokenVerifier.probe(tokens, jwksUrl);
  }

  /**
   * Reads and validates the certificates and keys.
   *
   * @throws StartException if a file cannot be used
   */
  public NodeSecurity load() {
    return load(List.of(), ClusterTime.of(HostClock.SYSTEM));
  }

  NodeSecurity load(List<String> advertisedHosts, ClusterTime time) {
    try {
      return new NodeSecurity(
          NodeTls.load(tls, advertisedHosts, time),
          superUsers,
          tokens == null ? null : verifier(tokens).withAudienceClaim(audienceClaim),
          auditLog);
    } catch (TlsFileException e) {
      boolean isSetUp = Files.exists(tls.ca()) || Files.exists(tls.certificate());
      throw new StartException(
          "node %d: %s%s"
              .formatted(
                  tls.nodeId(),
                  e.getMessage(),
                  isSetUp ? "" : "; create the certificates with 'funes security init'"),
          e);
    }
  }

  /** Throws {@link StartException} if a certificate is not valid at the cluster's time. */
  static void requireUnexpired(NodeId node, NodeTls tls, boolean hasRunningPeer) {
    try {
      tls.requireUnexpired(hasRunningPeer);
    } catch (TlsFileException e) {
      throw new StartException("node %s: %s".formatted(node, e.getMessage()), e);
    }
  }

  private TokenVerifier verifier(TokenSettings settings) {
    return jwksUrl == null
        ? TokenVerifier.load(settings)
        : TokenVerifier.downloading(settings, jwksUrl);
  }
}
