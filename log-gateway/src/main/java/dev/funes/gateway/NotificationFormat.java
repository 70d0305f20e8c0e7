package dev.funes.gateway;

import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/**
 * The formats in which subscribers receive messages. The module of the protocol that creates
 * subscribers provides it as a service, because every node delivers to them. Thread-safe.
 */
public interface NotificationFormat {
  /**
   * How a URL is called.
   *
   * @param retryDelays the pause before each retry
   * @param requestsPerSecondMax 0 for no limit
   */
  record Pacing(List<Duration> retryDelays, int requestsPerSecondMax) {}

  /** Returns a lookup that throws UNSUPPORTED if no module provides the service. */
  static Supplier<NotificationFormat> installed() {
    Optional<NotificationFormat> format =
        ServiceLoader.load(NotificationFormat.class, NotificationFormat.class.getClassLoader())
            .findFirst();
    return () ->
        format.orElseThrow(() ->
            new GatewayException(
                GatewayException.Kind.UNSUPPORTED, "this node lacks the module for SNS"));
  }

  Notification read(Exchange exchange, Message message, long timestampMillis);

  /** Returns the request that asks the owner of a URL to confirm its subscription. */
  Notification.Post confirmation(Exchange exchange, Subscriber subscriber);

  Pacing pacing(Exchange exchange, Subscriber subscriber);
}
