package dev.funes.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the presumed coordinator of a consumer group, and how long discovery has been failing. If
 * the client cannot reach the coordinator, it asks another node to forward the stream. Not
 * thread-safe.
 */
final class CoordinatorRoute {
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 500;
  private static final int REDIRECTS_MAX = 3; // consecutive redirects without backoff

  private final NodeConnections connections;
  private final Duration retryTimeout;
  private @Nullable ServerAddress coordinator;
  private @Nullable NodeAddress redirectTarget; // the coordinator according to the last redirect
  private @Nullable NodeAddress unreachable;
  private @Nullable CallFailure lastFailure;
  private int failures; // consecutive
  private int redirects;
  private long failingSinceNanos;

  CoordinatorRoute(NodeConnections connections, Duration retryTimeout) {
    this.connections = connections;
    this.retryTimeout = retryTimeout;
  }

  /** Returns the node to connect to. */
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
    redirectTarget = null;
    failures = 0;
    redirects = 0;
    lastFailure = null;
  }

  /** Restarts the discovery timeout after a period without attempts. */
  void restartTimeout() {
    lastFailure = null;
  }

  /** Records a failure, and returns the milliseconds until the next attempt. */
  long failed(ServerAddress address, CallFailure failure) {
    if (lastFailure == null) {
      failingSinceNanos = System.nanoTime();
    }
    lastFailure = failure;
    if (!failure.fromNode()) {
      coordinator = null;
      connections.failed(address);
      if (redirectTarget != null && redirectTarget.server().equals(address)) {
        unreachable = redirectTarget;
      }
    } else if (failure.code() == ErrorCode.NOT_LEADER || failure.code() == ErrorCode.UNAVAILABLE) {
      redirectTarget = failure.leader();
      coordinator = redirectTarget == null ? null : redirectTarget.server();
      if (coordinator == null || !connections.isUsable(coordinator)) {
        unreachable = redirectTarget == null ? unreachable : redirectTarget;
        connections.deprioritize(address); // It may be partitioned from the other nodes.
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
   * @throws FunesException if discovery has timed out
   */
  void check(String group) {
    if (lastFailure != null && System.nanoTime() - failingSinceNanos > retryTimeout.toNanos()) {
      failingSinceNanos = System.nanoTime(); // The next call gets a full timeout.
      throw notFound(group, retryTimeout);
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
