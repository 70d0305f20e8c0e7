package dev.funes.amqp.v1.jms;

import dev.funes.amqp.v1.filter.SourceFilters;
import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.broker.QueueAttributes;
import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.TopicSession;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.AmqpError;

/**
 * What a subscription to a topic receives. Its queue stores this in its arguments, because every
 * consumer discards what the selector excludes, so all of them must have the same one.
 */
record SubscriptionDefinition(NodeAddress topic, String selector, boolean noLocal, boolean shared) {
  private static final String EXCHANGE = "x-jms-exchange";
  private static final String TOPIC = QueueAttributes.TOPIC_ARGUMENT;
  private static final String SELECTOR = QueueAttributes.SELECTOR_ARGUMENT;
  private static final String NO_LOCAL = "x-jms-no-local";
  private static final String SHARED = "x-jms-shared";

  /** Throws if the queue is not that of a subscription. */
  static SubscriptionDefinition of(DeclaredQueue queue) {
    ArgumentTable table = queue.storedArguments().orElse(ArgumentTable.EMPTY);
    String topic =
        table
            .text(TOPIC)
            .orElseThrow(() ->
                new Amqp10Exception(
                    AmqpError.PRECONDITION_FAILED,
                    "the queue '%s' is not that of a subscription"
                        .formatted(GatewayException.shown(queue.name()))));
    return new SubscriptionDefinition(
        new NodeAddress(table.text(EXCHANGE).orElse(""), topic),
        table.text(SELECTOR).orElse(""),
        Objects.equals(table.values().get(NO_LOCAL), true),
        Objects.equals(table.values().get(SHARED), true));
  }

  Map<String, Object> arguments() {
    return Map.of(
        EXCHANGE,
        topic.exchange(),
        TOPIC,
        topic.routingKey(),
        SELECTOR,
        selector,
        NO_LOCAL,
        noLocal,
        SHARED,
        shared);
  }

  BindingSpec bindingTo(String queue) {
    return new BindingSpec(topic.exchange(), queue, false, topic.routingKey(), Map.of(), Set.of());
  }

  /** Returns the source that resumes this durable subscription. */
  Source toSource() {
    Source source = new Source();
    source.setAddress(
        topic.exchange().equals(TopicSession.EXCHANGE) && !topic.routingKey().startsWith("/")
            ? topic.routingKey()
            : topic.toString());
    source.setDurable(TerminusDurability.UNSETTLED_STATE);
    source.setExpiryPolicy(TerminusExpiryPolicy.NEVER);
    source.setCapabilities(
        (shared ? Stream.of("topic", "shared") : Stream.of("topic"))
            .map(Symbol::valueOf)
            .toArray(Symbol[]::new));
    source.setFilter(SourceFilters.encode(selector, noLocal));
    return source;
  }
}
