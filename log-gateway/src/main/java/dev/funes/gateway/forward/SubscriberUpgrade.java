package dev.funes.gateway.forward;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.FeatureLevel;
import dev.funes.gateway.route.SubscriberBinding;
import dev.funes.proto.v1.StoredBinding;
import java.util.List;

/**
 * Rewrites the subscribers that were stored below feature level 7, so that they outlive their
 * queues too. Every node may do so at once, because each change names a version. Not thread-safe.
 */
final class SubscriberUpgrade implements ForwardingWorkers.Task {
  private final ForwardContext node;

  SubscriberUpgrade(ForwardContext node) {
    this.node = node;
  }

  @Override
  public void run() throws InterruptedException {
    if (node.broker().view().featureLevel() < FeatureLevel.DETACHED_SUBSCRIBERS) {
      return;
    }
    for (SubscriberBinding each :
        node.routes().subscribers().filter(SubscriberUpgrade::isAttached).toList()) {
      Catalog catalog = node.routes().catalog();
      CatalogEntry entry = catalog.get(each.entryId());
      CatalogEntry queue = catalog.get(ExchangeEntries.destination(each.stored().getBinding()));
      if (entry != null && queue != null) {
        BlockingCalls.await(node.broker().catalog().change(detach(entry, queue)));
      }
    }
  }

  private static boolean isAttached(SubscriberBinding binding) {
    return binding.subscriber().hasQueue() && !binding.subscriber().hasQueueId();
  }

  /** Only a new entry can have other parents. */
  private static CatalogChange detach(CatalogEntry entry, CatalogEntry queue) {
    StoredBinding.Builder binding = ExchangeEntries.binding(entry).toBuilder();
    binding.getSubscriberBuilder().setQueueId(queue.id());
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
