package dev.funes.gateway.webhook;

import dev.funes.gateway.NotificationFormat;
import dev.funes.gateway.declare.SubscriberDefinitions;
import dev.funes.gateway.forward.BlockingCalls;
import dev.funes.gateway.route.SubscriberBinding;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import java.time.Duration;
import java.util.List;

/**
 * Asks the owner of a pending URL to confirm, with the subscriber's retries, and deletes the
 * subscriber when its time is up. A new leader asks again. Not thread-safe.
 */
final class WebhookConfirmation {
  /** No policy retries for longer, so an older request is not repeated by a new leader. */
  private static final Duration ASKING_MAX = Duration.ofHours(1);

  private final Webhooks.Shared shared;
  private long requestedMillis;
  private int attempts;
  private long dueMillis;

  WebhookConfirmation(Webhooks.Shared shared) {
    this.shared = shared;
  }

  /** Does what is due now, and returns the milliseconds until the next request. */
  long advance(Exchange exchange, SubscriberBinding pending, boolean isAllowed)
      throws InterruptedException {
    Subscriber subscriber = pending.subscriber();
    if (subscriber.getRequestedMillis() != requestedMillis) {
      requestedMillis = subscriber.getRequestedMillis();
      attempts = 0;
      dueMillis = 0;
    }
    long now = shared.clock().expiryMillis();
    if (now - requestedMillis > SubscriberDefinitions.PENDING_MAX.toMillis()) {
      BlockingCalls.await(shared.subscribers().remove(pending));
      return 0;
    }
    if (!isAllowed || now - requestedMillis > ASKING_MAX.toMillis()) {
      return Long.MAX_VALUE;
    }
    if (shared.clock().steady().millis() >= dueMillis) {
      NotificationFormat format = shared.node().routes().format();
      WebhookClient.Result result =
          shared.poster().post(subscriber.getUrl(), format.confirmation(exchange, subscriber));
      List<Duration> delays = format.pacing(exchange, subscriber).retryDelays();
      dueMillis =
          result == WebhookClient.Result.FAILED && attempts < delays.size()
              ? shared.clock().steady().millis() + delays.get(attempts).toMillis()
              : Long.MAX_VALUE;
      attempts++;
    }
    return dueMillis - shared.clock().steady().millis();
  }
}
