package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.gateway.declare.UnroutedRecords;
import dev.funes.gateway.route.FormerBinding;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The {@link FormerBinding}s for the records of one exchange's topic. Not thread-safe. */
final class FormerBindings {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ForwardContext node;
  private final CatalogEntry exchange;
  private List<FormerBinding> known = List.of();
  private long knownVersion = -1;
  private long checkedNanos = System.nanoTime();

  FormerBindings(ForwardContext node, CatalogEntry exchange) {
    this.node = node;
    this.exchange = exchange;
  }

  List<FormerBinding> current() {
    Catalog catalog = node.routes().catalog();
    if (catalog.version() != knownVersion) {
      known = FormerBinding.ofTopic(catalog, exchange.name());
      knownVersion = catalog.version();
    }
    return known;
  }

  /**
   * Repeats the routing after a change, during which it may have seen a binding in neither form.
   */
  <T> T whileUnchanged(Function<List<FormerBinding>, T> routing) {
    while (true) {
      T result = routing.apply(current());
      if (node.routes().catalog().version() == knownVersion) {
        return result;
      }
    }
  }

  /** Deletes those whose records have all been routed. It checks at most once a second. */
  void deletePassed() throws InterruptedException {
    if (current().isEmpty() || System.nanoTime() - checkedNanos < CHECK_INTERVAL_NANOS) {
      return;
    }
    checkedNanos = System.nanoTime();
    var unrouted = new UnroutedRecords(node.broker(), node.own());
    // While the oldest one has records left, the others can wait.
    for (FormerBinding each :
        known.stream()
            .sorted(Comparator.comparingLong(former -> former.entry().version()))
            .toList()) {
      if (await(unrouted.existBelow(exchange, each.endOffsets()))) {
        return;
      }
      CatalogEntry entry = each.entry();
      await(
          node.broker().catalog().change(CatalogChange.NONE.delete(entry.key(), entry.version())));
    }
  }
}
