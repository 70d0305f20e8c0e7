package dev.funes.amqp.v1.jms;

import dev.funes.amqp.v1.filter.SourceFilters;
import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.LinkSource;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.amqp.v1.link.Publication;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageSink;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.transport.AmqpError;

/** One consumer of a subscription to a topic. Only the event loop calls the static methods. */
public final class TopicSource implements LinkSource {
  private final SubscriptionQueue queue;
  private final ConsumerSubscription subscription;
  private final Predicate<Message> selector;
  private final String selectorText;

  private TopicSource(
      SubscriptionQueue queue,
      ConsumerSubscription subscription,
      Predicate<Message> selector,
      String selectorText) {
    this.selectorText = selectorText;
    this.queue = queue;
    this.subscription = subscription;
    this.selector = selector;
  }

  /** Subscribes as the link's source describes it. */
  public static CompletableFuture<LinkSource> open(
      ConnectionContext connection,
      Sender link,
      NodeAddress topic,
      int priority,
      MessageSink sink) {
    Source source = link.getSource();
    boolean shared = DestinationKind.has(source.getCapabilities(), "shared");
    boolean durable = source.getDurable() != null && source.getDurable() != TerminusDurability.NONE;
    SourceFilters filters = new SourceFilters(source.getFilter(), connection.clock());
    if (shared && filters.isNoLocal()) {
      throw Amqp10Exception.unsupported("no-local on a shared subscription");
    }
    Predicate<Message> selector =
        filters
            .ofSubscription()
            .and(message -> !filters.isNoLocal() || !Publication.isFrom(connection, message));
    SubscriptionQueue queue =
        shared || durable
            ? named(connection, link, durable)
            : SubscriptionQueue.ofConsumer(connection);
    return queue
        .open(
            new SubscriptionDefinition(topic, filters.selector(), filters.isNoLocal(), shared),
            priority,
            sink)
        .thenApply(
            subscription -> new TopicSource(queue, subscription, selector, filters.selector()));
  }

  /**
   * Attaches a link without a source to its durable subscription. Clients do that to unsubscribe.
   */
  public static CompletableFuture<LinkSource> resume(
      ConnectionContext connection, Sender link, MessageSink sink) {
    return named(connection, link, true)
        .find()
        .thenComposeAsync(
            found -> {
              SubscriptionDefinition definition =
                  found.orElseThrow(() ->
                      new Amqp10Exception(
                          AmqpError.NOT_FOUND,
                          "the link has no source, and no durable subscription is named '%s'"
                              .formatted(GatewayException.shown(link.getName()))));
              link.setSource(definition.toSource());
              return open(connection, link, definition.topic(), 0, sink);
            },
            connection.loop());
  }

  private static SubscriptionQueue named(
      ConnectionContext connection, Sender link, boolean durable) {
    Source requested = link.getRemoteSource();
    Symbol[] capabilities =
        requested == null ? link.getRemoteDesiredCapabilities() : requested.getCapabilities();
    return SubscriptionQueue.named(
        connection, link.getName(), DestinationKind.has(capabilities, "global"), durable);
  }

  @Override
  public ConsumerSubscription subscription() {
    return subscription;
  }

  @Override
  public boolean leavesOnlyPrefetched() {
    return true;
  }

  @Override
  public String selector() {
    return selectorText;
  }

  @Override
  public boolean selects(Message message) {
    return selector.test(message);
  }

  @Override
  public CompletableFuture<?> close(boolean closes) {
    return closes && queue.lifetime() == SubscriptionQueue.Lifetime.UNSUBSCRIBE
        ? queue.unsubscribe()
        : ConnectionContext.DONE;
  }
}
