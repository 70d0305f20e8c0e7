package dev.funes.broker.retention;

import dev.funes.broker.InternalNames;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import java.util.Collection;
import java.util.List;

/** Decides which queues must have settled a record before it is removed from its topic. */
final class TopicQueues {
  private TopicQueues() {}

  /** Returns their ids, or none if the topic keeps its settled records. */
  static List<Long> of(Catalog catalog, Topic topic) {
    Collection<CatalogEntry> entries = catalog.ofTopic(topic.topicId());
    boolean lacksRouter =
        entries.stream()
            .anyMatch(entry ->
                entry.key().kind() == CatalogKind.EXCHANGE
                    && catalog.get(CatalogKind.QUEUE, InternalNames.router(entry.id())) == null);
    // Topic sessions have positions, but no queues.
    if (lacksRouter
        || ResourceNames.isSubscribed(topic.name())
        || entries.stream().noneMatch(CatalogEntry::ownsTopic)) {
      return List.of();
    }
    return entries.stream()
        .filter(entry -> entry.key().kind() == CatalogKind.QUEUE)
        .map(CatalogEntry::id)
        .toList();
  }
}
