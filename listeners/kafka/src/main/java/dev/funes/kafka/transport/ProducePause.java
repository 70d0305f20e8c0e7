package dev.funes.kafka.transport;

import dev.funes.broker.quota.ConnectionThrottle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a connection from reading its next Produce request during the throttle time, for clients
 * that pipeline requests or ignore {@code throttle_time_ms}. Only the event loop calls it.
 */
final class ProducePause {
  /**
   * A new connection waits for its principal's debt, but no response has told the client so. The
   * wait must therefore end well before the usual request timeout of 30 s.
   */
  private static final int FIRST_PAUSE_SECONDS_MAX = 10;

  private boolean first = true;

  /** Runs the action when the request may be read: immediately, or later on another thread. */
  void whenOver(ConnectionThrottle throttle, Runnable read) {
    CompletableFuture<Void> over = throttle.whenAllowed(() -> {});
    if (first) {
      first = false;
      over = over.completeOnTimeout(null, FIRST_PAUSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
    var _ = over.thenRun(read);
  }
}
