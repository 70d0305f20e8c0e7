package dev.funes.broker.dependants;

import dev.funes.broker.QueueLookup;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.policy.PolicySet;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.collect.GroupedTree;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The index behind {@link QueueLookup#referrers}. One thread updates it, and any thread reads. */
public final class Referrers {
  /** Leaves out ordinary bindings to queues, which the catalog has as children of their queues. */
  private volatile GroupedTree<CatalogKey, CatalogKey, Boolean> byTarget = new GroupedTree<>();

  public List<CatalogKey> of(CatalogKey target, Catalog catalog) {
    CatalogEntry queue = target.kind() == CatalogKind.EXCHANGE ? null : catalog.get(target);
    Stream<CatalogKey> bindings =
        Optional.ofNullable(queue).stream()
            .flatMap(entry -> catalog.children(entry).stream())
            .map(CatalogEntry::key)
            .filter(key -> key.kind() == CatalogKind.BINDING);
    return Stream.concat(bindings, byTarget.get(target).keySet().stream())
        .sorted()
        .distinct()
        .toList();
  }

  /** Indexes everything but queues. */
  public void update(CatalogUpdate update) {
    for (CatalogKey key : update.keys()) {
      replace(key, targets(update.before().get(key)), targets(update.after().get(key)));
    }
  }

  /** Indexes a queue to which its policies were applied. */
  public void changed(@Nullable Queue before, @Nullable Queue after) {
    Queue queue = after != null ? after : Objects.requireNonNull(before);
    replace(CatalogKind.QUEUE.key(queue.getName()), targets(before), targets(after));
  }

  private void replace(CatalogKey referrer, Stream<CatalogKey> before, Stream<CatalogKey> after) {
    var index = byTarget;
    for (CatalogKey target : before.toList()) {
      index = index.with(target, referrer, null);
    }
    for (CatalogKey target : after.toList()) {
      index = index.with(target, referrer, true);
    }
    byTarget = index;
  }

  private static Stream<CatalogKey> targets(@Nullable Queue queue) {
    return Optional.ofNullable(queue).flatMap(Route::deadLetters).map(Route::target).stream();
  }

  private static Stream<CatalogKey> targets(@Nullable CatalogEntry entry) {
    if (entry == null) {
      return Stream.empty();
    }
    return switch (entry.key().kind()) {
      case EXCHANGE -> Route.alternate(ExchangeEntries.exchange(entry)).stream();
      case BINDING -> {
        StoredBinding stored = ExchangeEntries.binding(entry);
        yield Stream.concat(
            Stream.of(ExchangeEntries.destination(stored.getBinding()))
                .filter(key -> stored.hasSubscriber() || key.kind() == CatalogKind.EXCHANGE),
            Route.deadLetterQueue(stored).stream());
      }
      case POLICY -> {
        Policy policy = PolicySet.decode(entry);
        yield Stream.ofNullable(policy.getDefinitionMap().get("alternate-exchange"))
            .map(name ->
                CatalogKind.EXCHANGE.key(
                    ResourceNames.exchangeTopic(policy.getVirtualHost(), name)));
      }
      default -> Stream.empty();
    };
  }
}
