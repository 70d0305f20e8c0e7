package dev.funes.broker.security;

import dev.funes.broker.NodeSecurity;
import dev.funes.security.SecurityView;
import org.jspecify.annotations.Nullable;

/** Keeps passwords and access keys out of the names that belong to a token issuer. */
final class LocalNames {
  private LocalNames() {}

  /** A user who had a credential before the issuer was configured can still replace it. */
  static void requireMayGetCredential(
      @Nullable NodeSecurity settings, SecurityView view, String field, String name) {
    if (settings != null && !view.hasCredential(name)) {
      SecurityRequestChecks.requireNoProblem(field, settings.issuers().localNameProblem(name));
    }
  }
}
