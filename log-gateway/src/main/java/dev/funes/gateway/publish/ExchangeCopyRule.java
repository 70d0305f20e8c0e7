package dev.funes.gateway.publish;

import dev.funes.broker.Broker;
import dev.funes.broker.InternalNames;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.QueueRetention;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.gateway.route.RouteTargets;

/** Decides whether a routed message is also written to its exchange's topic. Thread-safe. */
final class ExchangeCopyRule {
  private final Broker broker;
  private final boolean keepsConsumed;

  ExchangeCopyRule(ListenerContext node) {
    this.broker = node.broker();
    this.keepsConsumed = node.component(QueueRetention.class).keepsConsumed();
  }

  boolean needsCopy(Topic topic, PublishRecord record, RouteTargets targets) {
    return keepsConsumed
        || targets.isOrdered()
        || targets.reachesUrl()
        || record.deduplicationId() != null
        || validates(topic)
        || hasReaders(topic);
  }

  private static boolean validates(Topic topic) {
    return topic.schemaSubject() != null
        || topic.configs().containsKey(TopicConfig.MAX_MESSAGE_BYTES.key());
  }

  /** A topic that existed before its exchange may have any readers. Each URL has a queue. */
  private boolean hasReaders(Topic topic) {
    CatalogEntry exchange = broker.catalog().current().get(CatalogKind.EXCHANGE, topic.name());
    return exchange == null
        || !exchange.ownsTopic()
        || ResourceNames.isSubscribed(topic.name())
        || broker.queueLookup().ofTopic(topic.topicId()).stream()
            .anyMatch(queue -> !queue.getName().equals(InternalNames.router(exchange.id())));
  }
}
