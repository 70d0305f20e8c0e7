package dev.funes.broker.authentication;

import dev.funes.broker.Authenticator.ScramLogin;
import dev.funes.broker.BrokerException;
import dev.funes.broker.host.AccountRoles;
import dev.funes.cluster.ClusterView;
import dev.funes.security.Principal;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.User;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks passwords against the users in the metadata. */
final class PasswordVerifier {
  private static final String WRONG = "the user name or password is wrong";
  private static final String CREDENTIAL = "password";

  private final CredentialStore store;
  private final LoginThreads threads;
  private final Set<String> superUsers;

  PasswordVerifier(CredentialStore store, LoginThreads threads, Set<String> superUsers) {
    this.store = store;
    this.threads = threads;
    this.superUsers = superUsers;
  }

  CompletableFuture<Principal> verify(LoginAttempt attempt, String user, String password) {
    return store
        .forAccepting(CREDENTIAL)
        .thenCompose(known ->
            verify(
                attempt, user, password, PasswordAccount.of(known, user, admits(attempt)), true));
  }

  /** Like {@link #verify}, but a mismatch is empty, and is neither confirmed nor audited. */
  CompletableFuture<Optional<Principal>> tryAccept(
      LoginAttempt attempt, String user, String password) {
    if (user.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return store
        .forAccepting(CREDENTIAL)
        .thenCompose(
            known -> match(attempt, PasswordAccount.of(known, user, admits(attempt)), password))
        .thenApply(match -> match.map(attempt::accept));
  }

  CompletableFuture<ScramLogin> scram(LoginAttempt attempt, ScramMechanism mechanism) {
    // The salt is sent before the result is known, so every exchange waits for current metadata.
    return store
        .current()
        .thenApply(current -> {
          ClusterView view = current.or(store::local).orElseThrow(PasswordVerifier::undecided);
          return new Scram(attempt, mechanism, view, current.isPresent());
        });
  }

  private CompletableFuture<Principal> verify(
      LoginAttempt attempt,
      String user,
      String password,
      PasswordAccount account,
      boolean mayBeStale) {
    return match(attempt, account, password)
        .thenCompose(match -> {
          if (match.isPresent()) {
            return CompletableFuture.completedFuture(attempt.accept(match.get()));
          }
          return mayBeStale
              ? confirmMismatch(attempt, user, password, account)
              : attempt.reject(user, WRONG);
        });
  }

  private CompletableFuture<Optional<Principal>> match(
      LoginAttempt attempt, PasswordAccount account, String password) {
    return threads.submit(
        attempt.connection().host(), () -> Optional.ofNullable(account.verify(password)));
  }

  private CompletableFuture<Principal> confirmMismatch(
      LoginAttempt attempt, String user, String password, PasswordAccount tried) {
    return store
        .forRejecting(CREDENTIAL)
        .thenCompose(current -> {
          PasswordAccount account = PasswordAccount.of(current, user, admits(attempt));
          return account.principal() == null || account.equals(tried)
              ? attempt.reject(user, WRONG)
              : verify(attempt, user, password, account, false);
        });
  }

  private Predicate<User> admits(LoginAttempt attempt) {
    return user -> AccountRoles.acceptsPassword(user, attempt.connection().host(), superUsers);
  }

  private static BrokerException undecided() {
    return CredentialStore.undecided(CREDENTIAL);
  }

  /** The listener calls one method at a time. */
  private final class Scram implements ScramLogin {
    private final LoginAttempt attempt;
    private final ScramMechanism mechanism;
    private final ClusterView view;
    private final boolean isCurrent;
    private String user = "";
    private @Nullable Principal principal;

    Scram(LoginAttempt attempt, ScramMechanism mechanism, ClusterView view, boolean isCurrent) {
      this.attempt = attempt;
      this.mechanism = mechanism;
      this.view = view;
      this.isCurrent = isCurrent;
    }

    @Override
    public ScramCredential credential(String name) {
      PasswordAccount account = PasswordAccount.of(view, name, mechanism, admits(attempt));
      user = name;
      principal = account.principal();
      return account.credential();
    }

    @Override
    public Principal accept() {
      if (principal == null) {
        throw attempt.rejection(user, WRONG);
      }
      return attempt.accept(principal);
    }

    @Override
    public CompletableFuture<Principal> reject() {
      // A new attempt, because the client decides how long an exchange takes.
      return isCurrent
          ? new LoginAttempt(attempt.audit(), attempt.connection(), attempt.mechanism())
              .reject(user, WRONG)
          : CompletableFuture.failedFuture(undecided());
    }
  }
}
