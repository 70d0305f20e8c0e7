package dev.funes.broker;

import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeChangeResponse;
import dev.funes.proto.v1.Subscriber;
import java.util.concurrent.CompletableFuture;

/**
 * The declarations of messaging protocols, for administration. The gateway provides it as a {@link
 * NodeService}. Every failure is a {@link BrokerException}. Thread-safe.
 */
public interface DeclarationApi {
  /** The error of a node that was embedded without the gateway. */
  static BrokerException missing() {
    return new BrokerException(
        BrokerErrors.invalid(
            "", "exchanges and AMQP queues need dev.funes:listener-gateway on the class path"));
  }

  CompletableFuture<ExchangeChangeResponse> createExchange(
      RequestContext context, Exchange exchange);

  CompletableFuture<ExchangeChangeResponse> deleteExchange(
      RequestContext context, String virtualHost, String name);

  /** Replaces the attributes of an exchange. */
  CompletableFuture<Void> setAttributes(RequestContext context, Exchange exchange);

  CompletableFuture<ExchangeChangeResponse> bind(RequestContext context, BindingRequest request);

  CompletableFuture<ExchangeChangeResponse> unbind(RequestContext context, BindingRequest request);

  /** Adds a subscriber, or replaces the one with its id if it has an id. */
  CompletableFuture<Void> subscribe(RequestContext context, Exchange source, Subscriber subscriber);

  CompletableFuture<Void> unsubscribe(RequestContext context, Exchange source, String id);

  /** Validates a binding, and requires the permission to read its key from the source. */
  CompletableFuture<Void> check(RequestContext context, Exchange source, BindingRequest binding);

  DeclarationRules rules();
}
