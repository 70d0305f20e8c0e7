package dev.funes.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Where the coordinator of a consumer group is thought to be, and how long it has not been found.
 * When the client cannot reach the coordinator, another node is asked to forward the stream. One
 * thread at a time uses it.
 */
final class CoordinatorRoute {
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 500;
  private static final int REDIRECTS_MAX = 3; // in a row, then there is a pause between them

  private final NodeConnections connections;
  private final Duration giveUp;
  private @Nullable ServerAddress coordinator;
  private @Nullable NodeAddress named; // the coordinator according to the last redirect
  private @Nullable NodeAddress unreachable;
  private @Nullable CallFailure lastFailure;
  private int failures; // in a row
  private int redirects;
  private long failingSinceNanos;

  CoordinatorRoute(NodeConnections connections, Duration giveUp) {
    this.connections = connections;
    this.giveUp = giveUp;
  }

  /** The node to ask. */
  ServerAddress next() {
    return coordinator != null && connections.isUsable(coordinator)
        ? coordinator
        : connections.next();
  }

  /** The coordinator that this client could not reach; null when there is none. */
  @Nullable NodeAddress forwardTo() {
    return unreachable;
  }

  void found(ServerAddress address) {
    if (unreachable != null && unreachable.server().equals(address)) {
      unreachable = null;
    }
    connections.succeeded(address);
    coordinator = address;
    named = null;
    failures = 0;
    redirects = 0;
    lastFailure = null;
  }

  /** Nobody has looked for it for a while: the time that it was not found begins anew. */
  void restartTimeout() {
    lastFailure = null;
  }

  /** Returns how long to wait before the next node is asked, in milliseconds. */
  long failed(ServerAddress address, CallFailure failure) {
    if (lastFailure == null) {
      failingSinceNanos = System.nanoTime();
    }
    lastFailure = failure;
    if (!failure.fromNode()) {
      coordinator = null;
      connections.failed(address);
      if (named != null && named.server().equals(address)) {
        unreachable = named;
      }
    } else if (failure.code() == ErrorCode.NOT_LEADER || failure.code() == ErrorCode.UNAVAILABLE) {
      named = failure.leader();
      coordinator = named == null ? null : named.server();
      if (coordinator == null || !connections.isUsable(coordinator)) {
        unreachable = named == null ? unreachable : named;
        connections.passOver(address); // It may be cut off from those who know more.
      } else if (redirects++ < REDIRECTS_MAX) {
        connections.learn(coordinator);
        return 0;
      }
    }
    failures++;
    return Math.max(
        failure.retryAfterMillis(), Backoff.millis(failures, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
  }

  /**
   * @throws FunesException when it has not been found for too long
   */
  void check(String group) {
    if (lastFailure != null && System.nanoTime() - failingSinceNanos > giveUp.toNanos()) {
      failingSinceNanos = System.nanoTime(); // Who asks again waits again.
      throw notFound(group, giveUp);
    }
  }

  /** The error for a coordinator that was not found within this time, with the last cause. */
  FunesException notFound(String group, Duration waited) {
    CallFailure cause = lastFailure == null ? CallFailure.lost("no response") : lastFailure;
    return new FunesException(
        cause.code(),
        "no coordinator of consumer group %s could be reached within %d ms: %s"
            .formatted(group, waited.toMillis(), cause.message()),
        cause.cause());
  }
}
