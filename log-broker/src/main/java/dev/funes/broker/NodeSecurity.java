package dev.funes.broker;

import dev.funes.security.tls.NodeTls;
import dev.funes.security.token.TokenIssuers;
import java.nio.file.Path;
import java.util.Set;

/**
 * The security settings of a node whose configuration has a {@code security} section.
 *
 * @param superUsers the principals to which no access rule applies
 * @param issuers empty if the node accepts no tokens
 */
public record NodeSecurity(
    NodeTls tls, Set<String> superUsers, TokenIssuers issuers, Path auditLog) {

  public boolean acceptsTokens() {
    return !issuers.isEmpty();
  }
}
