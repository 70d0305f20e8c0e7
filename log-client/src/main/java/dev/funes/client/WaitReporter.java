package dev.funes.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Measures one wait and reports it to a {@link WaitListener}. One thread at a time uses it. */
final class WaitReporter {
  private static final long PERIOD_MILLIS = 500;

  private final WaitListener listener;
  private boolean waiting;
  private long sinceNanos;

  WaitReporter(WaitListener listener) {
    this.listener = listener;
  }

  /**
   * Polls on the network thread until the result is cancelled or the connections are closed.
   *
   * @param what returns null while nothing is being waited for
   */
  static Future<?> poll(
      NodeConnections connections, WaitListener listener, Supplier<@Nullable String> what) {
    if (listener.equals(WaitListener.NONE)) {
      return CompletableFuture.completedFuture(null);
    }
    WaitReporter reporter = new WaitReporter(listener);
    try {
      return connections
          .timer()
          .scheduleWithFixedDelay(
              () -> reporter.update(what.get()),
              PERIOD_MILLIS,
              PERIOD_MILLIS,
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(null); // The caller finds the client closed.
    }
  }

  /** Describes what a request is waiting for after a transient failure. */
  static String describe(ServerAddress address, CallFailure failure) {
    if (!failure.fromNode()) {
      return (failure.code() == ErrorCode.TIMEOUT ? "a response from " : "a connection to ")
          + address;
    }
    return (failure.code() == ErrorCode.NOT_LEADER ? "a leader: " : "the cluster: ")
        + failure.message();
  }

  /** Reports what is being waited for now; null ends the wait. */
  void update(@Nullable String what) {
    if (what == null) {
      waiting = false;
      return;
    }
    long now = System.nanoTime();
    if (!waiting) {
      waiting = true;
      sinceNanos = now;
    }
    listener.waiting(what, Duration.ofNanos(now - sinceNanos));
  }
}
