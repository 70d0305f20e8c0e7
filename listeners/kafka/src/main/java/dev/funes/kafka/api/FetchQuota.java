package dev.funes.kafka.api;

import dev.funes.broker.quota.ConnectionThrottle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Applies a principal's fetch quota. Both methods return the response's throttle time. */
public final class FetchQuota {
  /** Short, so that a consumer soon notices a higher quota. It gets no records until it is due. */
  private static final int THROTTLE_MILLIS_MAX = 1_000;

  /** The longest that an early fetch holds back the requests behind it, such as heartbeats. */
  private static final int PAUSE_MILLIS_MAX = 500;

  private FetchQuota() {}

  /** Delays the empty response to a fetch that is over the quota. */
  public static CompletableFuture<Integer> pause(ConnectionThrottle throttle) {
    int delay = throttle.delayMillis();
    int pause = Math.min(delay, PAUSE_MILLIS_MAX);
    // Clients accept a response without partitions only if it has a throttle time.
    int rest = Math.clamp(delay - pause, 1, THROTTLE_MILLIS_MAX);
    return new CompletableFuture<Integer>().completeOnTimeout(rest, pause, TimeUnit.MILLISECONDS);
  }

  public static int charge(ConnectionThrottle throttle, long bytes) {
    if (bytes > 0) {
      throttle.charge(bytes);
    }
    return Math.min(throttle.delayMillis(), THROTTLE_MILLIS_MAX);
  }
}
