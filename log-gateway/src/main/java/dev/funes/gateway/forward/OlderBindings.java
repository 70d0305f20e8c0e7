package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import dev.funes.broker.Broker;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.FeatureLevel;
import dev.funes.gateway.route.DeclarationAuthors;
import dev.funes.proto.v1.StoredBinding;
import java.util.List;
import java.util.stream.Gatherers;

/**
 * Migrates the stored bindings that do not say whether their author may read all of their keys.
 * Without that note, a binding would skip the keys that its author loses, instead of stopping. The
 * answer depends on the node's access rules, so the migration of the catalog cannot give it. Any
 * number of nodes may run this task at once. Not thread-safe.
 */
final class OlderBindings implements ForwardingWorkers.Task {
  private static final int BINDINGS_PER_CHANGE_MAX = 100;

  private final Broker broker;
  private final DeclarationAuthors authors;
  private boolean isDone;

  OlderBindings(Broker broker) {
    this.broker = broker;
    this.authors = new DeclarationAuthors(broker, null);
  }

  @Override
  public void run() throws InterruptedException {
    // Below this level, an older node can still create such bindings.
    if (!isDone
        && broker.nodeSecurity().isPresent()
        && broker.view().featureLevel() >= FeatureLevel.KEPT_MESSAGES) {
      isDone = migrate();
    }
  }

  /** Returns false after a conflict. */
  private boolean migrate() throws InterruptedException {
    List<List<CatalogEntry>> pages =
        await(broker.catalog().sync())
            .from(CatalogKind.BINDING, "")
            .filter(entry -> lacksNote(ExchangeEntries.binding(entry)))
            .gather(Gatherers.windowFixed(BINDINGS_PER_CHANGE_MAX))
            .toList();
    for (List<CatalogEntry> page : pages) {
      CatalogChange change = CatalogChange.NONE;
      for (CatalogEntry entry : page) {
        StoredBinding noted = ExchangeEntries.binding(entry).toBuilder().setAllKeys(true).build();
        change = change.put(entry.key(), entry.version(), noted.toByteArray());
      }
      if (!(await(broker.catalog().change(change)) instanceof CatalogResult.Changed)) {
        return false;
      }
    }
    return true;
  }

  private boolean lacksNote(StoredBinding stored) {
    return !stored.hasAllKeys()
        && !stored.hasSubscriber()
        && authors.withCoverage(stored).getAllKeys();
  }
}
