package dev.funes.broker.authentication;

import dev.funes.broker.Authenticator;
import dev.funes.broker.BrokerErrors;
import dev.funes.cluster.ClusterView;
import dev.funes.security.AccessKey;
import dev.funes.security.Principal;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks the signatures of requests against the access keys in the metadata. Thread-safe. */
final class AccessKeyVerifier {
  private static final String CREDENTIAL = "access key";

  private final CredentialStore store;

  AccessKeyVerifier(CredentialStore store) {
    this.store = store;
  }

  CompletableFuture<Principal> verify(
      LoginAttempt attempt, String id, Predicate<String> isSignedWith) {
    OptionalLong number = AccessKey.numberOf(id);
    if (number.isEmpty()) {
      return decide(attempt, null, isSignedWith);
    }
    Function<ClusterView, @Nullable AccessKey> find =
        view -> view.security().accessKeys().get(number.getAsLong());
    // The secret of a key never changes, so only a missing key needs current metadata.
    return store
        .forAccepting(CREDENTIAL)
        .thenCompose(view ->
            find.apply(view) == null
                ? store.forRejecting(CREDENTIAL)
                : CompletableFuture.completedFuture(view))
        .thenCompose(view -> decide(attempt, find.apply(view), isSignedWith));
  }

  /** An unknown id is not logged, because a client may have confused it with the secret. */
  private static CompletableFuture<Principal> decide(
      LoginAttempt attempt, @Nullable AccessKey key, Predicate<String> isSignedWith) {
    if (key == null) {
      return attempt.reject("", "the access key does not exist");
    }
    return isSignedWith.test(key.secret())
        ? CompletableFuture.completedFuture(attempt.accept(key.principal()))
        : attempt.reject(
            key.user(),
            BrokerErrors.unauthenticated(
                    "the signature does not match the request and the secret of access key "
                        + key.id())
                .withField(Authenticator.SIGNATURE_FIELD));
  }
}
