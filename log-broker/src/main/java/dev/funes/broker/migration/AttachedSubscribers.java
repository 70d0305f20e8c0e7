package dev.funes.broker.migration;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import java.util.List;

/**
 * Lets every SNS subscriber outlive its queue. One without a queue id has the queue as a parent,
 * and would be deleted with it. Stateless.
 */
final class AttachedSubscribers {
  private AttachedSubscribers() {}

  static List<CatalogChange> plan(Catalog catalog) {
    return catalog
        .from(CatalogKind.BINDING, "")
        .filter(entry -> isAttached(ExchangeEntries.binding(entry).getSubscriber()))
        .map(entry -> detach(entry, catalog))
        .toList();
  }

  private static boolean isAttached(Subscriber subscriber) {
    return subscriber.hasQueue() && !subscriber.hasQueueId();
  }

  /** Only a new entry can have other parents. */
  private static CatalogChange detach(CatalogEntry entry, Catalog catalog) {
    StoredBinding.Builder binding = ExchangeEntries.binding(entry).toBuilder();
    CatalogEntry queue = catalog.get(ExchangeEntries.destination(binding.getBinding()));
    binding.getSubscriberBuilder().setQueueId(queue == null ? 0 : queue.id());
    return CatalogChange.NONE
        .delete(entry.key(), entry.version())
        .put(
            entry.key(),
            entry.version(),
            binding.build().toByteArray(),
            0,
            List.of(CatalogKind.EXCHANGE.key(binding.getSourceTopic())));
  }
}
