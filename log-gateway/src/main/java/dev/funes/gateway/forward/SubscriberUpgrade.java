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
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Rewrites the subscribers that were stored below feature level 7, so that they outlive their
 * queues too. Every node may do so at once, because each change names a version. Not thread-safe.
 */
final class SubscriberUpgrade implements ForwardingWorkers.Task {
  private final ForwardContext node;

  /** Set when a subscriber is stored in the old form. */
  private final AtomicBoolean due = new AtomicBoolean();

  SubscriberUpgrade(ForwardContext node) {
    this.node = node;
    node.broker()
        .catalog()
        .addListener(update -> {
          if (update.keys().stream()
              .filter(key -> key.kind() == CatalogKind.BINDING)
              .map(update.after()::get)
              .anyMatch(entry -> entry != null && isAttached(ExchangeEntries.binding(entry)))) {
            due.set(true);
          }
        });
  }

  @Override
  public void run() throws InterruptedException {
    if (node.broker().view().featureLevel() < FeatureLevel.DETACHED_SUBSCRIBERS
        || !due.getAndSet(false)) {
      return;
    }
    for (SubscriberBinding each :
        node.routes().subscribers().filter(binding -> isAttached(binding.stored())).toList()) {
      due.set(true); // The next run checks the result.

      Catalog catalog = node.routes().catalog();
      CatalogEntry entry = catalog.get(each.entryId());
      CatalogEntry queue = catalog.get(ExchangeEntries.destination(each.stored().getBinding()));
      if (entry != null && queue != null) {
        BlockingCalls.await(node.broker().catalog().change(detach(entry, queue)));
      }
    }
  }

  private static boolean isAttached(StoredBinding binding) {
    return binding.getSubscriber().hasQueue() && !binding.getSubscriber().hasQueueId();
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
