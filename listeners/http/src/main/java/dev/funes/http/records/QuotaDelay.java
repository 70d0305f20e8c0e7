package dev.funes.http.records;

import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Delays a request whose principal has exceeded a rate quota. */
final class QuotaDelay {
  private static final int DELAY_MILLIS_MAX = 10_000;

  private QuotaDelay() {}

  /** Waits until the request may go on. Rejects it if that would take too long. */
  static void await(WebRequest request, ConnectionThrottle throttle) {
    CompletableFuture<Void> allowed = throttle.whenAllowed(() -> {});
    try {
      if (throttle.delayMillis() > DELAY_MILLIS_MAX
          || !request.await(
              allowed
                  .thenApply(_ -> true)
                  .completeOnTimeout(false, DELAY_MILLIS_MAX, TimeUnit.MILLISECONDS))) {
        int seconds = Math.max(1, Math.ceilDiv(throttle.delayMillis(), 1_000));
        throw new HttpProblem(
                429, "QUOTA_EXCEEDED", "the rate quota is used up for " + seconds + " s", "", 0)
            .withHeader("Retry-After", Integer.toString(seconds));
      }
    } finally {
      allowed.cancel(false);
    }
  }
}
