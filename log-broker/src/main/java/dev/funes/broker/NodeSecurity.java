package dev.funes.broker;

import dev.funes.security.tls.NodeTls;
import dev.funes.security.token.TokenVerifier;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The security settings of a node whose configuration has a {@code security} section.
 *
 * @param superUsers the principals to which no access rule applies
 * @param tokens null if the node accepts no tokens
 */
public record NodeSecurity(
    NodeTls tls, Set<String> superUsers, @Nullable TokenVerifier tokens, Path auditLog) {

  public int tokenKeyCount() {
    return tokens == null ? 0 : tokens.keyCount();
  }

  /** Why the token keys may be out of date; empty if they are not. */
  public Optional<String> tokenKeyProblem() {
    return tokens == null ? Optional.empty() : tokens.keyProblem();
  }
}
