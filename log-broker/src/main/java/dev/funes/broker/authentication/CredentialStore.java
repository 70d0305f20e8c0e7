package dev.funes.broker.authentication;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The metadata, as logins read it. Clients treat a wrong credential as final, so only current
 * metadata can reject one. This node's own copy can accept one, once it has been current since the
 * node started. Thread-safe.
 */
final class CredentialStore {
  private static final int BARRIER_MILLIS_MAX = 2_000;

  private final Routing routing;
  private volatile boolean caughtUp;

  CredentialStore(Routing routing) {
    this.routing = routing;
  }

  /** Returns a view that may accept a credential, or fails with UNAVAILABLE. */
  CompletableFuture<ClusterView> forAccepting(String credential) {
    return caughtUp
        ? CompletableFuture.completedFuture(routing.replica().view())
        : forRejecting(credential);
  }

  /** Returns a view that may reject a credential, or fails with UNAVAILABLE. */
  CompletableFuture<ClusterView> forRejecting(String credential) {
    return current().thenApply(current -> current.orElseThrow(() -> undecided(credential)));
  }

  /** Returns this node's copy; empty if it has not been current yet. */
  Optional<ClusterView> local() {
    return caughtUp ? Optional.of(routing.replica().view()) : Optional.empty();
  }

  /** Empty if the metadata Raft group cannot be read now. */
  CompletableFuture<Optional<ClusterView>> current() {
    return routing
        .barriers()
        .sharedView()
        .thenApply(view -> {
          caughtUp = true;
          return Optional.of(view);
        })
        .exceptionally(_ -> Optional.empty())
        .completeOnTimeout(Optional.empty(), BARRIER_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  static BrokerException undecided(String credential) {
    return new BrokerException(
        BrokerErrors.unavailable(
            "the " + credential + " cannot be checked while the metadata is unavailable"));
  }
}
