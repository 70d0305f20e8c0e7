package dev.funes.server;

import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.NodeId;
import dev.funes.security.oidc.OpenIdClient;
import dev.funes.security.oidc.SignOnException;
import dev.funes.security.oidc.SingleSignOnSettings;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.tls.TlsFileException;
import dev.funes.security.tls.TlsSettings;
import dev.funes.security.token.IssuerSettings;
import dev.funes.security.token.TokenIssuers;
import dev.funes.security.token.TokenVerifier;
import dev.funes.time.ClusterTime;
import dev.funes.time.HostClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code security} section of the configuration file, as read for one node. The files that it
 * names need not exist until {@link #load} is called.
 *
 * @param superUsers the principals to which no access rule applies
 * @param issuers empty if the node accepts no tokens
 * @param singleSignOn null if it is off
 */
public record SecurityConfig(
    TlsSettings tls,
    Set<String> superUsers,
    Path auditLog,
    List<IssuerSettings> issuers,
    @Nullable SingleSignOnSettings singleSignOn) {

  /** The default audit log, relative to the data directory. */
  static final String AUDIT_LOG_DEFAULT = "audit/audit.log";

  public SecurityConfig {
    superUsers = Set.copyOf(superUsers);
    issuers = List.copyOf(issuers);
  }

  /** Creates a configuration without single sign-on. */
  public SecurityConfig(
      TlsSettings tls, Set<String> superUsers, Path auditLog, List<IssuerSettings> issuers) {
    this(tls, superUsers, auditLog, issuers, null);
  }

  /** Downloads the token keys that have a URL, and returns why some cannot be used. */
  public List<String> probeJwksUrls() {
    return issuers.stream().flatMap(each -> TokenVerifier.probe(each.keys()).stream()).toList();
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
      NodeTls nodeTls = NodeTls.load(tls, advertisedHosts, time);
      TokenIssuers loaded = TokenIssuers.load(issuers, superUsers);
      return new NodeSecurity(nodeTls, superUsers, loaded, auditLog, openIdClient(loaded, time));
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

  private @Nullable OpenIdClient openIdClient(TokenIssuers loaded, ClusterTime time) {
    if (singleSignOn == null) {
      return null;
    }
    try {
      return OpenIdClient.load(singleSignOn, loaded, time);
    } catch (SignOnException e) {
      throw new StartException(
          "node %d: %s: %s".formatted(tls.nodeId(), singleSignOn.clientSecretFile(), e.reason()),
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
}
