package dev.funes.broker;

import dev.funes.security.oidc.OpenIdClient;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.token.TokenIssuers;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The security settings of a node whose configuration has a {@code security} section.
 *
 * @param superUsers the principals to which no access rule applies
 * @param issuers empty if the node accepts no tokens
 * @param singleSignOn null if it is off
 */
public record NodeSecurity(
    NodeTls tls,
    Set<String> superUsers,
    TokenIssuers issuers,
    Path auditLog,
    @Nullable OpenIdClient singleSignOn) {

  public boolean acceptsTokens() {
    return !issuers.isEmpty();
  }
}
