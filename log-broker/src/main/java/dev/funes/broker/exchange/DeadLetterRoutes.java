package dev.funes.broker.exchange;

import dev.funes.broker.Policies;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.QueueLookup;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells which queues can forward dead letters to one queue. Every binding counts, whatever its key.
 * Not thread-safe.
 */
public final class DeadLetterRoutes {
  private final Catalog catalog;
  private final QueueLookup queues;
  private final Queue target;
  private final Map<String, Boolean> byExchangeTopic = new HashMap<>();

  public DeadLetterRoutes(Catalog catalog, QueueLookup queues, Queue target) {
    this.catalog = catalog;
    this.queues = queues;
    this.target = target;
  }

  /**
   * Returns an exchange's topic, and those of all exchanges that it can lead to, which need not
   * exist.
   */
  public static Set<String> exchangesFrom(Catalog catalog, Policies policies, String firstTopic) {
    Set<String> visited = new LinkedHashSet<>();
    Deque<String> pending = new ArrayDeque<>(List.of(firstTopic));
    while (!pending.isEmpty()) {
      String topic = pending.remove();
      CatalogEntry entry = catalog.get(CatalogKind.EXCHANGE, topic);
      if (visited.add(topic) && entry != null) {
        pending.addAll(bound(catalog, topic, Binding.DestinationType.EXCHANGE));
        Exchange exchange = policies.applyTo(ExchangeEntries.exchange(entry));
        if (exchange.hasAlternateExchange()) {
          pending.add(
              ResourceNames.exchangeTopic(
                  exchange.getVirtualHost(), exchange.getAlternateExchange()));
        }
      }
    }
    return visited;
  }

  public boolean hasSource() {
    return queues.all().values().stream().anyMatch(this::isSource);
  }

  public boolean isSource(Queue queue) {
    DeadLetterPolicy policy = queue.getSettings().getDeadLetters();
    if (policy.getAction() != DeadLetterPolicy.Action.TO_EXCHANGE) {
      return policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE && reaches(policy.getTarget());
    }
    String host =
        queue.getAttributesOrDefault(
            QueueAttributes.VIRTUAL_HOST, ResourceNames.DEFAULT_VIRTUAL_HOST);
    String topic = ResourceNames.deadLetterTopic(policy.getTarget());
    return topic.equals(ResourceNames.exchangeTopic(host, ""))
        ? reaches(ResourceNames.queue(host, policy.getRoutingKey()))
        : byExchangeTopic.computeIfAbsent(topic, this::isRoutedFrom);
  }

  private boolean isRoutedFrom(String exchangeTopic) {
    return exchangeTopic.equals(target.getTopic())
        || exchangesFrom(catalog, queues.policies(), exchangeTopic).stream()
            .flatMap(topic -> bound(catalog, topic, Binding.DestinationType.QUEUE).stream())
            .anyMatch(this::reaches);
  }

  /** A copy for a queue reaches every queue that reads the same topic. */
  private boolean reaches(String name) {
    Queue queue = queues.byName(name);
    return queue != null && queue.getTopicId() == target.getTopicId();
  }

  private static List<String> bound(Catalog catalog, String topic, Binding.DestinationType type) {
    return ExchangeEntries.bindingsFrom(catalog, topic).stream()
        .map(entry -> ExchangeEntries.binding(entry).getBinding())
        .filter(binding -> binding.getDestinationType() == type)
        .map(Binding::getResource)
        .toList();
  }
}
