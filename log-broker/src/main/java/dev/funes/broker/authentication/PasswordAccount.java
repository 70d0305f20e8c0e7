package dev.funes.broker.authentication;

import dev.funes.cluster.ClusterView;
import dev.funes.security.Principal;
import dev.funes.security.SaltedHash;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.User;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a password for one user name is checked against. A name without a stored credential gets a
 * made-up one, so that its logins look and cost the same.
 *
 * @param hash null unless the password was imported from RabbitMQ
 * @param principal null if no password is right
 */
record PasswordAccount(
    ScramCredential credential, @Nullable SaltedHash hash, @Nullable Principal principal) {

  /** Uses whichever credential the user has. A user that fails the test has none. */
  static PasswordAccount of(ClusterView view, String name, Predicate<User> admits) {
    User user = view.security().users().get(name);
    boolean only512 =
        user != null && user.credentials().keySet().equals(Set.of(ScramMechanism.SHA_512));
    PasswordAccount scram =
        of(view, name, only512 ? ScramMechanism.SHA_512 : ScramMechanism.SHA_256, admits);
    return user == null || user.account().hash() == null || !admits.test(user)
        ? scram
        : new PasswordAccount(scram.credential, user.account().hash(), principalOf(user));
  }

  static PasswordAccount of(
      ClusterView view, String name, ScramMechanism mechanism, Predicate<User> admits) {
    ScramCredential madeUp = ScramCredential.madeUp(mechanism, secret(view), name);
    User user = view.security().users().get(name);
    ScramCredential stored = user == null ? null : user.credentials().get(mechanism);
    return user == null || stored == null || !admits.test(user)
        ? new PasswordAccount(madeUp, null, null)
        : new PasswordAccount(stored, null, principalOf(user));
  }

  /** Returns null unless the password is right. This takes milliseconds of CPU time. */
  @Nullable Principal verify(String password) {
    return credential.matches(password) || (hash != null && hash.matches(password))
        ? principal
        : null;
  }

  private static Principal principalOf(User user) {
    return new Principal(
        user.name(), Principal.Kind.PASSWORD, Principal.NEVER, user.credentialVersion());
  }

  /**
   * The id of the first node's data directory is random, hidden from unauthenticated clients, and
   * the same on every node and after a restart.
   */
  private static String secret(ClusterView view) {
    return view.members().dataIds().values().stream().findFirst().orElse("");
  }
}
