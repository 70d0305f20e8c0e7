package dev.funes.broker.authentication;

import dev.funes.cluster.ClusterView;
import dev.funes.security.Principal;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.User;
import org.jspecify.annotations.Nullable;

/**
 * What a password for one user name is checked against. A name without a stored credential gets a
 * made-up one, so that its logins look and cost the same.
 *
 * @param principal null if the credential is made up
 */
record PasswordAccount(ScramCredential credential, @Nullable Principal principal) {
  /** Uses whichever credential the user has. */
  static PasswordAccount of(ClusterView view, String name) {
    User user = view.security().users().get(name);
    boolean only512 = user != null && !user.credentials().containsKey(ScramMechanism.SHA_256);
    return of(view, name, only512 ? ScramMechanism.SHA_512 : ScramMechanism.SHA_256);
  }

  static PasswordAccount of(ClusterView view, String name, ScramMechanism mechanism) {
    ScramCredential madeUp = ScramCredential.madeUp(mechanism, secret(view), name);
    User user = view.security().users().get(name);
    ScramCredential stored = user == null ? null : user.credentials().get(mechanism);
    return user == null || stored == null
        ? new PasswordAccount(madeUp, null)
        : new PasswordAccount(
            stored,
            new Principal(
                name, Principal.Kind.PASSWORD, Principal.NEVER, user.credentialVersion()));
  }

  /** Returns null unless the password is right. This takes milliseconds of CPU time. */
  @Nullable Principal verify(String password) {
    return credential.matches(password) ? principal : null;
  }

  /**
   * The id of the first node's data directory is random, hidden from unauthenticated clients, and
   * the same on every node and after a restart.
   */
  private static String secret(ClusterView view) {
    return view.members().dataIds().values().stream().findFirst().orElse("");
  }
}
