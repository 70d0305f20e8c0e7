package dev.funes.broker.trace;

import dev.funes.broker.Policies;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.exchange.DeadLetterRoutes;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.exchange.ShownBindings;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The readable topics to which an exchange or a dead-letter policy can lead. Every current binding
 * counts, whether or not it matches, because only a copy proves that a message arrived. One thread
 * uses it.
 */
final class Destinations {
  private final TraceCall call;
  private final Catalog catalog;
  private final Map<String, Topic> topics = new LinkedHashMap<>();
  private final Set<String> afterRetries = new HashSet<>();
  private boolean hasSubscribers;
  private boolean hasEnvelopes;
  private boolean hasExclusiveQueues;
  private String routingKey;

  private Destinations(TraceCall call, FoundRecord source) {
    this.call = call;
    this.catalog = call.sources().catalog().current();
    this.routingKey = source.routingKey();
  }

  static Destinations ofExchange(TraceCall call, FoundRecord source, Exchange exchange) {
    Destinations found = new Destinations(call, source);
    found.addExchanges(exchange.getVirtualHost(), exchange.getTopic());
    found.topics.remove(source.topic().name());
    return found;
  }

  static Destinations ofDeadLetters(TraceCall call, FoundRecord source, Queue queue) {
    Destinations found = new Destinations(call, source);
    DeadLetterPolicy policy = queue.getSettings().getDeadLetters();
    if (policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE) {
      found.addQueue(policy.getTarget());
      return found;
    }
    if (policy.hasRoutingKey()) {
      found.routingKey = policy.getRoutingKey();
    }
    // A declaration stores the end of the topic's name, and the native API the exchange's name.
    found.addExchanges(virtualHost(queue), ResourceNames.EXCHANGE_PREFIX + policy.getTarget());
    found.addExchanges(
        ResourceNames.DEFAULT_VIRTUAL_HOST,
        ResourceNames.exchangeTopic(ResourceNames.DEFAULT_VIRTUAL_HOST, policy.getTarget()));
    return found;
  }

  static String virtualHost(Queue queue) {
    return queue.getAttributesOrDefault(
        QueueAttributes.VIRTUAL_HOST, ResourceNames.DEFAULT_VIRTUAL_HOST);
  }

  Collection<Topic> topics() {
    return topics.values();
  }

  /** True for the dead-letter queue of a URL, which gets its copy after the last attempt. */
  boolean isAfterRetries(Topic topic) {
    return afterRetries.contains(topic.name());
  }

  /** The copy for an SNS subscription has its own timestamp, and may have another value. */
  boolean hasSubscribers() {
    return hasSubscribers;
  }

  boolean hasEnvelopes() {
    return hasEnvelopes;
  }

  boolean hasExclusiveQueues() {
    return hasExclusiveQueues;
  }

  private void addExchanges(String host, String firstTopic) {
    Policies policies = call.sources().queueLookup().policies();
    for (String topic : DeadLetterRoutes.exchangesFrom(catalog, policies, firstTopic)) {
      CatalogEntry entry = catalog.get(CatalogKind.EXCHANGE, topic);
      if (topic.equals(ResourceNames.exchangeTopic(host, ""))) {
        addQueue(ResourceNames.queue(host, routingKey));
      } else if (entry != null) {
        addTopic(topic);
        ExchangeEntries.bindingsFrom(catalog, topic)
            .forEach(binding -> addBinding(host, ExchangeEntries.binding(binding)));
      }
    }
  }

  private void addBinding(String host, StoredBinding stored) {
    Binding binding = stored.getBinding();
    Subscriber subscriber = stored.getSubscriber();
    boolean visible = ShownBindings.isVisible(call.sources().authorizer(), call.context(), binding);
    hasSubscribers |= stored.hasSubscriber();
    hasEnvelopes |= visible && subscriber.hasQueue() && !subscriber.getRaw();
    switch (binding.getDestinationType()) {
      case QUEUE -> addQueue(binding.getResource());
      case EXCLUSIVE_QUEUE -> hasExclusiveQueues |= visible;
      case EXCHANGE, URL, DESTINATION_TYPE_UNSPECIFIED, UNRECOGNIZED -> {}
    }
    if (!subscriber.getDeadLetterQueue().isEmpty()) {
      String queue = ResourceNames.queue(host, subscriber.getDeadLetterQueue());
      addQueue(queue);
      if (subscriber.hasUrl()) {
        topicOf(queue).ifPresent(afterRetries::add);
      }
    }
  }

  private void addQueue(String queue) {
    topicOf(queue).ifPresent(this::addTopic);
  }

  private Optional<String> topicOf(String queue) {
    return Optional.ofNullable(call.sources().queues().topicOf(queue));
  }

  private void addTopic(String name) {
    Topic topic = call.sources().routing().replica().view().topic(name);
    if (topic != null && call.allows(Operation.READ, Resource.topic(name))) {
      topics.put(name, topic);
    }
  }
}
