package dev.funes.gateway;

import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A client's operations on exchanges with attributes, and on their subscribers. Internal and
 * auto-delete exchanges do not exist here. The rules of {@link GatewayClient} apply.
 *
 * <p>A function that changes a value may be called several times, and may throw a {@link
 * GatewayException}.
 */
public interface NotificationApi {
  /** A subscriber and the exchange that it belongs to. */
  record Listed(Exchange exchange, Subscriber subscriber) {}

  /** Creates a fanout exchange. Returns the exchange that has the name afterwards. */
  CompletableFuture<Exchange> create(String name, boolean ordered, Map<String, String> attributes);

  /**
   * Fails with NOT_FOUND unless the exchange exists.
   *
   * @param latest false to accept attributes that a node which was cut off has not updated yet
   */
  CompletableFuture<Exchange> describe(String name, boolean latest);

  /** Returns the exchanges that the principal may describe, sorted by name. */
  CompletableFuture<List<Exchange>> list();

  /** Replaces the attributes with those that the function returns. */
  CompletableFuture<Void> alter(String name, Function<Exchange, Map<String, String>> attributes);

  /**
   * Returns the subscriber that has the destination afterwards, which may have other settings. A
   * URL is pending until {@link #confirm}, and subscribing it again repeats the request for that.
   */
  CompletableFuture<Subscriber> subscribe(String exchange, Subscriber wanted);

  /** The token is the permission, so access rules do not apply. */
  CompletableFuture<Subscriber> confirm(String exchange, String token);

  CompletableFuture<Listed> subscriber(String exchange, String id);

  /** Returns the visible subscribers of one exchange or of all, sorted by exchange and id. */
  CompletableFuture<List<Listed>> subscribers(Optional<String> exchange);

  /** The function must keep the subscriber's id and destination. */
  CompletableFuture<Void> alterSubscriber(
      String exchange, String id, UnaryOperator<Subscriber> change);

  /** Succeeds if the subscriber does not exist. */
  CompletableFuture<Void> unsubscribe(String exchange, String id);
}
